import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { type IntentRun, runSchema } from '../../../src/contract/intent/run.ts';
import type { SimCluster } from '../../../src/simulator/world/model.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putGuest } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';
import { worldOf } from './proxmoxCallCases.ts';

const vmids = [4_001, 4_002, 4_003];
const migrations = (target = 'pve2') => vmids.map((vmid) => ({ verb: 'migrate', vmid, options: { target } }));

describe('drains on two aggregators that share a store', () => {
  let service: IntentService;
  let cluster: SimCluster;
  beforeEach(async () => {
    service = await startIntentService({ processes: 2 });
    await enableWrites(service);
    cluster = worldOf(service, 'lab');
    for (const vmid of vmids) putGuest(cluster, { vmid, node: 'pve1' });
  });
  afterEach(() => service.stop());

  const writeSideOf = (process: number) => {
    const side = service.opened[process];
    assert.ok(side?.writeServices && side.changes);
    return { ...side.writeServices, ...side.changes };
  };
  const post = async (key: string, route: string, body: object = {}, process = 1): Promise<number> => {
    const init = { method: 'POST', headers: { 'x-proxbox-api-key': key }, body: JSON.stringify(body) };
    const reply = await fetch(`${service.urls[process]}${route}`, init);
    await reply.text();
    return reply.status;
  };
  const begin = async (body: object = {}, key: string = people.mira, process = 0): Promise<string> => {
    const uuid = randomUUID();
    assert.equal(
      await post(key, '/operate', { run_uuid: uuid, cluster: 'lab', steps: migrations(), ...body }, process),
      202,
    );
    return uuid;
  };
  const once = (uuid: string, matches: (run: IntentRun) => boolean): Promise<IntentRun> =>
    eventually(
      async () =>
        parseResponse(
          runSchema,
          (await service.request('tom', 'GET', `/intent/runs/${uuid}`, undefined, 1)).body,
        ),
      matches,
    );
  const finished = (uuid: string) => once(uuid, ({ state }) => state === 'done');
  const blocked = (uuid: string) =>
    once(uuid, ({ results }) => results[1]?.status === 'queued' && results[1].message !== null);
  const takeOver = (): Promise<void> => {
    writeSideOf(1).store.runs.listAbandoned = writeSideOf(0).store.runs.listAbandoned;
    return writeSideOf(1).intent.cleanup.runOnce();
  };
  const tasks = (): number[] =>
    vmids.map(
      (vmid) =>
        [...cluster.tasks.all].filter(({ id, type }) => id === String(vmid) && type === 'qmigrate').length,
    );
  const newKey = async (actor: string, permissions: string[]) => {
    const { body } = await service.request('mira', 'POST', '/auth/keys', {
      actor,
      permissions: ['view', ...permissions],
    });
    return { key: String(body.raw_key), id: String(body.id) };
  };

  /** Starts a drain on the first aggregator, and stops that aggregator as soon as the first task is recorded. */
  const interruptedDrain = async (key: string = people.mira): Promise<string> => {
    const { intent } = writeSideOf(0);
    const { runs } = intent.store;
    const { saveItem } = runs;
    // The second aggregator must not take over before the test has prepared the situation.
    writeSideOf(1).store.runs.listAbandoned = () => Promise.resolve([]);
    const stopped = new Promise<void>((resolve) => {
      runs.saveItem = (run, item, event) => {
        if (item.upid !== null) resolve(intent.dispose());
        return saveItem(run, item, event);
      };
    });
    const uuid = await begin({}, key);
    await stopped;
    return uuid;
  };

  it('continues on the other aggregator after a graceful stop', async () => {
    const uuid = await interruptedDrain();
    await takeOver();
    assert.equal((await finished(uuid)).overall, 'succeeded');
    assert.deepEqual(tasks(), [1, 1, 1]);
  });

  it('continues after the store was full', async () => {
    const { intent } = writeSideOf(0);
    const { runs } = intent.store;
    const { saveItem } = runs;
    runs.saveItem = (run, item, event) =>
      item.item_index === 1 && item.upid !== null
        ? Promise.reject(new Error('database or disk is full'))
        : saveItem(run, item, event);
    const uuid = await begin();
    await intent.runs.allSettled();
    runs.saveItem = saveItem;
    await intent.cleanup.runOnce();
    assert.equal((await finished(uuid)).overall, 'succeeded');
    assert.deepEqual(tasks(), [1, 1, 1]);
  });

  it('waits while write access is disabled, and continues when it is enabled', async () => {
    const uuid = await interruptedDrain();
    const allow = (allow_writes: boolean) =>
      service.request(
        'mira',
        'PATCH',
        '/intent/settings',
        { endpoints: [{ cluster: 'lab', allow_writes }] },
        1,
      );
    await allow(false);
    await takeOver();
    await blocked(uuid);
    assert.deepEqual(tasks(), [1, 0, 0]);
    await allow(true);
    assert.equal((await finished(uuid)).overall, 'succeeded');
  });

  it('pauses after a long interruption until a colleague with its permissions resumes it', async () => {
    const operator = await newKey('ann', ['operate_guests']);
    const viewer = await newKey('vera', ['manage_ha']);
    const uuid = await interruptedDrain();
    const { store } = writeSideOf(1);
    await store.runs.setControlFlags(uuid, { active_at_ms: store.clock.now() - 6 * 60_000 });
    await takeOver();
    const paused = await blocked(uuid);
    assert.deepEqual([paused.is_paused, paused.results[0]?.status, tasks()], [true, 'succeeded', [1, 0, 0]]);
    assert.notEqual(paused.pause_reason, null);
    assert.equal(await post(viewer.key, `/intent/runs/${uuid}/resume`), 403);
    assert.equal(await post(operator.key, `/intent/runs/${uuid}/resume`), 200);
    assert.equal((await finished(uuid)).overall, 'succeeded');
  });

  it('sends nothing more when the key was revoked during the interruption', async () => {
    const { key, id } = await newKey('ann', ['operate_guests']);
    const uuid = await interruptedDrain(key);
    assert.ok((await service.request('mira', 'DELETE', `/auth/keys/${id}`, undefined, 1)).status < 300);
    await takeOver();
    const { results } = await finished(uuid);
    assert.deepEqual(
      results.map(({ reason }) => reason),
      [null, 'key_revoked', 'key_revoked'],
    );
    assert.deepEqual(tasks(), [1, 0, 0]);
  });

  for (const [label, target, body] of [
    ['the same target', 'pve2', {}],
    ['different targets', 'pve3', { drain_node: 'pve1' }],
  ] as const)
    it(`reports each guest as moved once when two people drain a node to ${label}`, async () => {
      const uuids = await Promise.all([
        begin({ ...body, at_once: 3 }),
        begin({ ...body, at_once: 3, steps: migrations(target) }, people.tom, 1),
      ]);
      const runs = await Promise.all(uuids.map(finished));
      for (const index of vmids.keys())
        assert.deepEqual(runs.map(({ results }) => results[index]?.status).sort(), ['skipped', 'succeeded']);
      assert.deepEqual(tasks(), [1, 1, 1]);
    });

  it('is partial as long as guests remain on the node, and lists them', async () => {
    const running = () =>
      [...(cluster.guestsByNode.get('pve1') ?? [])]
        .filter(({ status }) => status !== 'stopped')
        .map(({ vmid }) => vmid)
        .sort((a, b) => a - b);
    const first = await finished(await begin({ drain_node: 'pve1' }));
    assert.equal(first.overall, 'partial');
    assert.ok(running().length > 0);
    assert.deepEqual(
      first.remaining_guests?.map(({ vmid }) => vmid),
      running(),
    );
    const steps = running().map((vmid) => ({ verb: 'shutdown', vmid }));
    const second = await finished(await begin({ drain_node: 'pve1', steps, at_once: 3 }));
    assert.deepEqual([second.overall, second.remaining_guests], ['succeeded', []]);
  });
});
