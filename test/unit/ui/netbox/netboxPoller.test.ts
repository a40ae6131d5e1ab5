import assert from 'node:assert/strict';
import { ClientError, fleetError } from '../../../../src/client/clientError.ts';
import type { NetBoxClient } from '../../../../src/client/netboxClient.ts';
import type { NetBoxState } from '../../../../src/contract/netbox/netboxRoutes.ts';
import { NetBoxPoller } from '../../../../src/ui/netbox/netboxPoller.ts';
import { pollingMessages } from '../../../../src/ui/polling/pollingMessages.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { buildReport, buildState } from './support.ts';

/** A server that syncs to NetBox and records its requests. */
class FakeServer {
  readonly requests: string[] = [];
  state: NetBoxState | null = buildState();
  isLive = true;
  failure: Error | null = null;
  comparisonFailure: Error | null = null;

  get connection() {
    const respond = <T>(name: string, value: T): Promise<T> => {
      this.requests.push(name);
      const failure = this.failure ?? (name === 'difference' ? this.comparisonFailure : null);
      return failure === null ? Promise.resolve(value) : Promise.reject(failure);
    };
    const netbox: NetBoxClient = {
      state: () => respond('state', this.state),
      difference: () => respond('difference', buildReport()),
      objects: () => respond('objects', []),
      update: () => respond('update', buildState({ running: { step: 'clusters', done: 0, total: null } })),
    };
    return { id: 'api', name: 'prod-api', netbox, isLive: this.isLive };
  }

  times(name: string): number {
    return this.requests.filter((entry) => entry === name).length;
  }
}

describe('NetBoxPoller', () => {
  let clock: FakeClock;
  let server: FakeServer;
  let poller: NetBoxPoller;

  beforeEach(() => {
    clock = new FakeClock();
    server = new FakeServer();
    poller = new NetBoxPoller({ clock, connections: () => [server.connection] });
  });
  afterEach(() => poller.dispose());

  it('compares only while watched, and at most every ten minutes', async () => {
    await poller.refresh();
    await clock.advance(600_000);
    assert.equal(server.times('difference'), 0);
    const watch = poller.watch();
    await settle();
    assert.equal(server.times('difference'), 1);
    assert.equal(poller.snapshot('api')?.driftReport?.unchanged, 10);
    await clock.advance(590_000);
    assert.equal(server.times('difference'), 1);
    await clock.advance(20_000);
    assert.equal(server.times('difference'), 2);
    watch.dispose();
  });

  it('polls every second during an update, and compares again afterward', async () => {
    const watch = poller.watch();
    await settle();
    await poller.update('api', {});
    assert.equal(poller.snapshot('api')?.state.running?.step, 'clusters');
    server.state = buildState({ lastUpdate: buildReport({ run: 'ffff0000', dryRun: false }) });
    await clock.advance(1_000);
    assert.equal(poller.snapshot('api')?.state.running, null);
    assert.equal(server.times('difference'), 2);
    watch.dispose();
  });

  it('reloads the objects after ten minutes and on request', async () => {
    await poller.refresh();
    await clock.advance(590_000);
    assert.equal(server.times('objects'), 1);
    await clock.advance(310_000);
    assert.equal(server.times('objects'), 2);
    await poller.refreshObjects();
    assert.equal(server.times('objects'), 3);
  });

  const stateChanges: [string, NetBoxState][] = [
    ['a plugin job has written to NetBox', buildState({ lastPluginWriteMs: 1 })],
    ['the NetBox URL changes', buildState({ url: 'https://other.example.net' })],
  ];
  for (const [when, state] of stateChanges)
    it(`discards the comparison and reloads the objects when ${when}`, async () => {
      await poller.refresh();
      await poller.compare('api');
      server.state = state;
      await poller.refresh();
      assert.deepEqual([poller.snapshot('api')?.driftReport, server.times('objects')], [null, 2]);
    });

  it('keeps the error of a failed comparison, and retries after a minute', async () => {
    server.comparisonFailure = new ClientError(fleetError('timeout', 'no answer in time'));
    const watch = poller.watch();
    await clock.advance(50_000);
    assert.match(poller.snapshot('api')?.failure ?? '', /prod-api/);
    assert.equal(server.times('difference'), 1);
    server.comparisonFailure = null;
    await clock.advance(20_000);
    assert.deepEqual(
      [poller.snapshot('api')?.failure, poller.snapshot('api')?.driftReport?.unchanged],
      [null, 10],
    );
    watch.dispose();
  });

  it('marks an unreachable server as stale, and drops one without a NetBox', async () => {
    await poller.refresh();
    server.isLive = false;
    await poller.refresh();
    assert.equal(
      poller.snapshot('api')?.failure,
      pollingMessages.serverUnreachable({ connection: 'prod-api' }),
    );
    server.isLive = true;
    server.state = null;
    await poller.refresh();
    assert.deepEqual(poller.snapshots, []);
  });

  it('keeps the last data and does not compare when a poll fails', async () => {
    const watch = poller.watch();
    await settle();
    server.failure = new ClientError(fleetError('timeout', 'no answer in time'));
    await poller.refresh();
    assert.equal(poller.snapshot('api')?.driftReport?.unchanged, 10);
    assert.match(poller.snapshot('api')?.failure ?? '', /prod-api/);
    const before = server.times('difference');
    await clock.advance(60_000);
    assert.equal(server.times('difference'), before);
    watch.dispose();
  });
});
