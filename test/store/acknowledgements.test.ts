import assert from 'node:assert/strict';
import { acknowledgementLimits } from '../../src/aggregator/alarms/silences/acknowledgementLimits.ts';
import { describeOnEngines } from './support/engines.ts';
import { miraKey, startWriteServer, tomKey, viewerKey, type WriteServer } from './support/writeServer.ts';

const route = '/fleet/clusters/lab/acknowledgements';
const alarm = 'nodeLost node:lab/pve3';
const plain = { severity: null, comment: null, expiresAtMs: null };
const dayMs = 24 * 3_600_000;

describeOnEngines('an alarm acknowledgement', (stores) => {
  let servers: readonly WriteServer[];
  beforeEach(async () => {
    const store = await stores.next();
    servers = [await startWriteServer(store, stores.clock), await startWriteServer(store, stores.clock)];
  });
  afterEach(async () => {
    for (const { opened } of servers) await opened.dispose();
  });

  const ask: WriteServer['request'] = (...call) => {
    const [first] = servers;
    assert.ok(first);
    return first.request(...call);
  };
  /** Returns what the clients of both aggregators see once those have read the store. */
  const seen = async () => {
    for (const server of servers) await server.request(viewerKey, 'GET', route);
    return servers.map(({ opened }) =>
      opened.collector.snapshot().clusters[0]?.acknowledgements.map(({ by, guests }) => [by, guests]),
    );
  };

  it("is published by every aggregator that shares the store, with the key's actor", async () => {
    const reply = await ask(viewerKey, 'POST', route, { alarm, guests: [105, 201] });
    assert.deepEqual([reply.status, reply.body.by], [200, 'vera']);
    const own = servers[0]?.opened.collector.snapshot().clusters[0]?.acknowledgements;
    assert.deepEqual(own, [reply.body], 'immediately on the aggregator that received it');
    assert.deepEqual(await seen(), [[['vera', [105, 201]]], [['vera', [105, 201]]]]);
    await ask(tomKey, 'POST', route, { alarm, guests: [105, 201, 202] });
    assert.deepEqual(await seen(), [[['tom', [105, 201, 202]]], [['tom', [105, 201, 202]]]]);
  });

  it('is removed when its alarm ends, but not by a request for an earlier one', async () => {
    const first = await ask(miraKey, 'POST', route, { alarm, guests: [] });
    await stores.clock.advance(1_000);
    const second = await ask(tomKey, 'POST', route, { alarm, guests: [] });
    const end = async (atMs: unknown) => (await ask(miraKey, 'POST', `${route}/end`, { alarm, atMs })).body;
    assert.deepEqual(await end(first.body.atMs), { ended: false });
    assert.deepEqual(await seen(), [[['tom', []]], [['tom', []]]]);
    assert.deepEqual(await end(second.body.atMs), { ended: true });
    assert.deepEqual(await seen(), [[], []]);
  });

  it('expires after a month, but is deleted only if 1,000 newer ones exist', async () => {
    const repository = servers[0]?.opened.writeServices?.store.acknowledgements;
    const old = { ...plain, alarm, by: 'mira', atMs: stores.clock.now() - 31 * dayMs, guests: [] };
    await repository?.save('lab', old);
    assert.deepEqual(await seen(), [[], []]);
    await ask(tomKey, 'POST', route, { alarm: 'storageFull storage:lab/ceph', guests: [] });
    assert.equal((await repository?.list(0))?.get('lab')?.length, 2);
    for (let more = 1; more < 1_000; more += 1)
      await repository?.save('edge', { ...old, alarm: `${more}`, atMs: old.atMs + more });
    await repository?.deleteBefore(stores.clock.now());
    assert.equal((await repository?.list(0))?.get('lab')?.length, 1);
  });

  it('is journaled once when it is created and once when it ends', async () => {
    const { atMs } = (await ask(viewerKey, 'POST', route, { alarm, guests: [] })).body;
    for (const key of [tomKey, miraKey]) await ask(key, 'POST', `${route}/end`, { alarm, atMs });
    const entries = (await ask(viewerKey, 'GET', '/audit')).body.entries as Record<string, unknown>[];
    assert.deepEqual(
      entries.map(({ action, actor, target, result }) => [action, actor, target, result]),
      [
        ['alarm_acknowledgement_end', 'tom', alarm, 'succeeded'],
        ['alarm_acknowledge', 'vera', alarm, 'succeeded'],
      ],
    );
  });

  it('is limited per cluster, even if an earlier release stored more', async () => {
    const { acknowledgements: repository, clock } = servers[0]?.opened.writeServices?.store ?? assert.fail();
    for (let index = 0; index <= acknowledgementLimits.alarms; index += 1)
      await repository.save('lab', {
        ...plain,
        alarm: `${index}`,
        by: 'vera',
        atMs: clock.now(),
        guests: [],
      });
    const { status, body } = await ask(viewerKey, 'POST', route, { alarm, guests: [] });
    assert.deepEqual([status, body.reason], [409, 'too_many_acknowledgements']);
    assert.equal((await seen())[0]?.length, acknowledgementLimits.alarms);
  });

  it('has a guest limit even while the cluster is unreachable', async () => {
    const guests = Array.from({ length: 10_000 }, (_, index) => 100 + index);
    const statuses = [];
    for (const name of ['a', 'b', 'c', 'a'])
      statuses.push((await ask(viewerKey, 'POST', route, { alarm: name, guests })).status);
    assert.deepEqual(statuses, [200, 200, 409, 200]);
  });

  it('is rejected for an unknown cluster, without a key, or with a client-supplied actor', async () => {
    const status = async (...call: Parameters<typeof ask>) => (await ask(...call)).status;
    const body = { alarm, guests: [] };
    assert.equal(await status(miraKey, 'POST', '/fleet/clusters/none/acknowledgements', body), 404);
    assert.equal(await status(null, 'POST', route, body), 401);
    assert.equal(await status(miraKey, 'POST', route, { ...body, by: 'tom' }), 422);
    assert.equal(await status(miraKey, 'POST', route, { alarm: '', guests: ['x'] }), 422);
  });
});
