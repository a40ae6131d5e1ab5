import assert from 'node:assert/strict';
import { apiErrorMessages } from '../../../../src/aggregator/serve/apiErrorMessages.ts';
import { fleetSnapshotSchema } from '../../../../src/contract/model/fleet.ts';
import type { GuestDetail } from '../../../../src/contract/model/guests/guestDetail.ts';
import { FakeReader } from './fakeCollector.ts';
import { startTestServer } from './harness.ts';

const detail: GuestDetail = {
  serverTimeMs: 1,
  cluster: 'lab',
  vmid: 100,
  guest: null,
  resource: null,
  haError: null,
  rules: [],
  config: null,
  configError: null,
  pending: null,
  status: null,
  statusError: null,
  snapshots: null,
  snapshotsError: null,
  tasks: [],
  tasksError: null,
  load: [],
  loadTimeframe: 'day',
  loadError: null,
};

describe('fleet routes', () => {
  it('refresh stale data before returning the snapshot', async () => {
    const { request: ask, collector } = startTestServer([], { maxAgeMs: 3_000, fleetTimeoutMs: 700 });
    const reply = await ask('/fleet');
    assert.equal(reply.status, 200);
    assert.ok(fleetSnapshotSchema.safeParse(reply.body).success);
    assert.deepEqual(collector.calls, ['ensureFresh all 3000 700']);
  });

  it('refresh all clusters or one', async () => {
    const { request: ask, collector } = startTestServer([new FakeReader('lab'), new FakeReader('prod')]);
    assert.deepEqual((await ask('/fleet/refresh', { method: 'POST' })).body, { refreshed: ['lab', 'prod'] });
    const one = await ask('/fleet/refresh?cluster=prod', { method: 'POST' });
    assert.deepEqual(one.body, { refreshed: ['prod'] });
    assert.deepEqual(collector.calls, ['refresh all', 'refresh prod']);
  });

  it('refresh the cluster before returning guest details for the requested timeframe', async () => {
    const { request: ask, collector } = startTestServer([new FakeReader('lab')]);
    collector.detail = detail;
    assert.deepEqual((await ask('/fleet/clusters/lab/guests/100?timeframe=day')).body, {
      ...detail,
      diskRatio: null,
    });
    await ask('/fleet/clusters/lab/guests/100');
    assert.deepEqual(collector.calls, [
      'ensureFresh lab 5000 2000',
      'guestDetail lab 100 day',
      'ensureFresh lab 5000 2000',
      'guestDetail lab 100 hour',
    ]);
  });

  it('distinguish an unknown cluster from an unknown route', async () => {
    const { request: ask } = startTestServer([new FakeReader('lab')]);
    for (const [url, method] of [
      ['/fleet/clusters/nope/guests/100', 'GET'],
      ['/fleet/refresh?cluster=nope', 'POST'],
    ] as const) {
      const reply = await ask(url, { method });
      assert.equal(reply.status, 404);
      assert.deepEqual(reply.body, {
        message: apiErrorMessages.unknownCluster(),
        detail: null,
        python_exception: null,
      });
    }
  });

  for (const [url, method, loc] of [
    ['/fleet?surprise=hunter2secret', 'GET', ['query', 'surprise']],
    ['/fleet/stream?key=hunter2secret', 'GET', ['query', 'key']],
    ['/fleet/refresh?clusters=hunter2secret', 'POST', ['query', 'clusters']],
    ['/fleet/clusters/lab/guests/1?timeframe=hunter2secret', 'GET', ['query', 'timeframe']],
    ['/fleet/clusters/lab/guests/hunter2secret', 'GET', ['path', 'vmid']],
    ['/version?hunter=hunter2secret', 'GET', ['query', 'hunter']],
  ] as const) {
    it(`reject ${method} ${url.replace('hunter2secret', '…')} with the location but not the value`, async () => {
      const { request: ask } = startTestServer([new FakeReader('lab')]);
      const reply = await ask(url, { method });
      assert.equal(reply.status, 422);
      const findings = (reply.body as { detail: { loc: unknown }[] }).detail;
      assert.deepEqual(
        findings.map((finding) => finding.loc),
        [loc],
      );
      assert.ok(!reply.text.includes('hunter2secret'));
    });
  }
});
