import assert from 'node:assert/strict';
import { describeOnEngines } from './support/engines.ts';
import { miraKey, startWriteServer, tomKey, viewerKey, type WriteServer } from './support/writeServer.ts';

const silences = '/fleet/clusters/lab/silences';
const marks = '/fleet/clusters/lab/intentionally-off';
const hourMs = 3_600_000;

const lab = {
  name: 'lab',
  endpoints: [{ url: 'https://127.0.0.1:1', noCredential: true as const }],
  intentionallyOff: { storages: ['pbs'] },
};

describeOnEngines('silences and marks', (stores) => {
  let first: WriteServer;
  let second: WriteServer;
  beforeEach(async () => {
    const store = await stores.next();
    first = await startWriteServer(store, stores.clock, { clusters: [lab] });
    second = await startWriteServer(store, stores.clock, { clusters: [lab] });
  });
  /** On PostgreSQL, the aggregator uses the database's time. */
  const inAnHour = (): number => Math.round(first.opened.writeServices?.store.clock.now() ?? 0) + hourMs;
  afterEach(async () => {
    for (const { opened } of [first, second]) await opened.dispose();
  });

  it('can repeat, and are listed with the times of their next window', async () => {
    const startsAtMs = Date.UTC(2040, 0, 1);
    const repeat = { days: ['mon'], from: '22:00', to: '06:00', timeZone: 'Europe/Vienna' };
    const post = (fields: object) =>
      first.request(miraKey, 'POST', silences, { startsAtMs, repeat, ...fields });
    for (const invalid of [
      { repeat: { ...repeat, timeZone: 'Vienna' } },
      { repeat: { ...repeat, days: [] } },
      { expiresAtMs: startsAtMs + hourMs },
    ])
      assert.equal((await post(invalid)).status, 422);
    const { body } = await post({});
    assert.partialDeepStrictEqual(body, {
      startsAtMs: Date.UTC(2040, 0, 2, 21),
      expiresAtMs: Date.UTC(2040, 0, 3, 5),
      repeat: { ...repeat, untilMs: null },
    });
    assert.deepEqual((await second.request(viewerKey, 'GET', silences)).body.silences, [body]);
  });

  it('are shared between aggregators and journaled, until they are removed', async () => {
    const expiresAtMs = inAnHour();
    const comment = 'Rack move 木\n$(zap)';
    const limited = (await first.request(miraKey, 'POST', silences, { node: 'pve3', comment, expiresAtMs }))
      .body;
    const open = (await first.request(miraKey, 'POST', silences, { vmid: 101, kind: 'guestStopped' })).body;
    const mark = (await first.request(miraKey, 'POST', marks, { type: 'node', name: 'pve3' })).body;
    assert.partialDeepStrictEqual(limited, { by: 'mira', comment, expiresAtMs });
    const listed = async (route: string) =>
      new Set(Object.values((await second.request(viewerKey, 'GET', route)).body).flat());
    const configured = {
      type: 'storage',
      name: 'pbs',
      by: null,
      atMs: null,
      comment: null,
      expiresAtMs: null,
    };
    assert.deepEqual(await listed(silences), new Set([limited, open]));
    assert.deepEqual(await listed(marks), new Set([configured, mark]));

    const end = async (route: string, body: object) =>
      (await second.request(tomKey, 'POST', `${route}/end`, body)).body.ended;
    assert.deepEqual(
      [await end(silences, { id: open.id }), await end(silences, { id: open.id })],
      [true, false],
    );
    assert.equal(await end(marks, { type: 'node', name: 'pve3' }), true);
    assert.deepEqual(await listed(marks), new Set([configured]));
    assert.deepEqual(await listed(silences), new Set([limited]));

    const entries = (await first.request(viewerKey, 'GET', '/audit')).body.entries as Record<
      string,
      unknown
    >[];
    assert.deepEqual(entries.map(({ action, actor, target }) => [action, actor, target]).reverse(), [
      ['alarm_silence', 'mira', 'node:pve3'],
      ['alarm_silence', 'mira', 'vmid:101 kind:guestStopped'],
      ['mark_intentionally_off', 'mira', 'node:pve3'],
      ['alarm_silence_end', 'tom', 'vmid:101 kind:guestStopped'],
      ['unmark_intentionally_off', 'tom', 'node:pve3'],
    ]);
  });

  it('reject requests that are not permitted or could have no effect', async () => {
    const laterMs = inAnHour();
    const requests: [key: string, route: string, body: object, status: number][] = [
      [viewerKey, silences, {}, 403],
      [viewerKey, marks, { type: 'node', name: 'pve3' }, 403],
      [miraKey, '/fleet/clusters/none/silences', {}, 404],
      [miraKey, silences, { expiresAtMs: Math.round(laterMs / 1_000) }, 422],
      [miraKey, silences, { startsAtMs: laterMs + 1, expiresAtMs: laterMs }, 422],
      [miraKey, silences, { kind: 'constructor' }, 422],
      [miraKey, silences, { vmid: 101, storage: 'nas' }, 422],
      [miraKey, silences, { comment: 'a\u0000b' }, 422],
      [miraKey, silences, { nodes: ['pve3'] }, 422],
      [miraKey, marks, { type: 'guest', name: '101' }, 422],
      [miraKey, `${marks}/end`, { type: 'storage', name: 'pbs' }, 409],
    ];
    for (const [key, route, body, status] of requests)
      assert.equal((await first.request(key, 'POST', route, body)).status, status, JSON.stringify(body));
    assert.deepEqual((await first.request(viewerKey, 'GET', silences)).body, { silences: [] });
  });
});
