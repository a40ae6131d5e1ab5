import assert from 'node:assert/strict';
import { ClientError, fleetError } from '../../../../src/client/clientError.ts';
import type { NetBoxClient } from '../../../../src/client/netboxClient.ts';
import type { NetBoxState } from '../../../../src/contract/netboxRoutes.ts';
import { NetBoxPoller } from '../../../../src/ui/netbox/netboxPoller.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { reportOf, stateOf } from './support.ts';

/** A server that keeps a NetBox, and what it was asked. */
class FakeServer {
  readonly asked: string[] = [];
  state: NetBoxState | null = stateOf();
  isLive = true;
  failure: Error | null = null;
  comparisonFailure: Error | null = null;

  get connection() {
    const answer = <T>(name: string, value: T): Promise<T> => {
      this.asked.push(name);
      const failure = this.failure ?? (name === 'difference' ? this.comparisonFailure : null);
      return failure === null ? Promise.resolve(value) : Promise.reject(failure);
    };
    const netbox: NetBoxClient = {
      state: () => answer('state', this.state),
      difference: () => answer('difference', reportOf()),
      objects: () => answer('objects', []),
      update: () => answer('update', stateOf({ running: { step: 'clusters', done: 0, of: null } })),
    };
    return { id: 'api', name: 'prod-api', netbox, isLive: this.isLive };
  }

  times(name: string): number {
    return this.asked.filter((entry) => entry === name).length;
  }
}

describe('the desk that reads what NetBox has', () => {
  let clock: FakeClock;
  let server: FakeServer;
  let desk: NetBoxPoller;

  beforeEach(() => {
    clock = new FakeClock();
    server = new FakeServer();
    desk = new NetBoxPoller({ clock, connections: () => [server.connection] });
  });
  afterEach(() => desk.dispose());

  it('compares only while somebody looks, and not again before ten minutes are over', async () => {
    await desk.refresh();
    await clock.advance(600_000);
    assert.equal(server.times('difference'), 0);
    const watch = desk.watch();
    await settle();
    assert.equal(server.times('difference'), 1);
    assert.equal(desk.picture('api')?.difference?.unchanged, 10);
    await clock.advance(590_000);
    assert.equal(server.times('difference'), 1);
    await clock.advance(20_000);
    assert.equal(server.times('difference'), 2);
    watch.dispose();
  });

  it('follows an update closely, and compares anew when it has ended', async () => {
    const watch = desk.watch();
    await settle();
    await desk.update('api', {});
    assert.equal(desk.picture('api')?.state.running?.step, 'clusters');
    server.state = stateOf({ lastUpdate: reportOf({ run: 'ffff0000', dryRun: false }) });
    await clock.advance(1_000);
    assert.equal(desk.picture('api')?.state.running, null);
    assert.equal(server.times('difference'), 2);
    watch.dispose();
  });

  it('reads the objects anew after ten minutes and when somebody misses one, as cron writes unseen', async () => {
    await desk.refresh();
    await clock.advance(590_000);
    assert.equal(server.times('objects'), 1);
    await clock.advance(310_000);
    assert.equal(server.times('objects'), 2);
    await desk.refreshObjects();
    assert.equal(server.times('objects'), 3);
  });

  const news: [string, NetBoxState][] = [
    ['a job of the plugin has written', stateOf({ pluginWroteAtMs: 1 })],
    ['the server keeps another NetBox', stateOf({ url: 'https://other.example.net' })],
  ];
  for (const [when, state] of news)
    it(`forgets the difference and reads the objects anew when ${when}`, async () => {
      await desk.refresh();
      await desk.compare('api');
      server.state = state;
      await desk.refresh();
      assert.deepEqual([desk.picture('api')?.difference, server.times('objects')], [null, 2]);
    });

  it('keeps saying why a comparison failed while other readings work, and tries again after a minute', async () => {
    server.comparisonFailure = new ClientError(fleetError('timeout', 'no answer in time'));
    const watch = desk.watch();
    await clock.advance(50_000);
    assert.match(desk.picture('api')?.failure ?? '', /prod-api/);
    assert.equal(server.times('difference'), 1);
    server.comparisonFailure = null;
    await clock.advance(20_000);
    assert.deepEqual([desk.picture('api')?.failure, desk.picture('api')?.difference?.unchanged], [null, 10]);
    watch.dispose();
  });

  it('says of a server that fell silent that this is a memory, and forgets one that keeps no NetBox', async () => {
    await desk.refresh();
    server.isLive = false;
    await desk.refresh();
    assert.match(desk.picture('api')?.failure ?? '', /cannot be read now/);
    server.isLive = true;
    server.state = null;
    await desk.refresh();
    assert.deepEqual(desk.pictures, []);
  });

  it('keeps what was known with the reason when a reading fails, and does not compare then', async () => {
    const watch = desk.watch();
    await settle();
    server.failure = new ClientError(fleetError('timeout', 'no answer in time'));
    await desk.refresh();
    assert.equal(desk.picture('api')?.difference?.unchanged, 10);
    assert.match(desk.picture('api')?.failure ?? '', /prod-api/);
    const before = server.times('difference');
    await clock.advance(60_000);
    assert.equal(server.times('difference'), before);
    watch.dispose();
  });
});
