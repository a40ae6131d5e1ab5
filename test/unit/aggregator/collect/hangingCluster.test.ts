import assert from 'node:assert/strict';
import { createFleetCollector } from '../../../../src/aggregator/collect/fleetCollector.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { createReader, FakeProxmox, failure, never } from './harness.ts';

/** Creates a healthy cluster and one that stops responding when `hang` is called. */
function fleet() {
  const clock = new FakeClock();
  const good = new FakeProxmox();
  const bad = new FakeProxmox();
  const collector = createFleetCollector({
    readers: [createReader([good], clock, 'good'), createReader([bad], clock, 'bad')],
    clock,
    logger: nullLogger,
    random: () => 0.5,
    pollIntervalMs: 60_000,
  });
  const hang = (): void => {
    for (const path of Object.keys(bad.lists) as (keyof typeof bad.lists)[]) bad.lists[path] = never;
  };
  /** Returns how long `ensureFresh` waits. */
  const waitedMs = async (clusterKey?: string): Promise<number> => {
    const startedMs = clock.now();
    let endedMs = Number.NaN;
    const wait = collector.ensureFresh(5_000, 2_000, clusterKey).then(() => {
      endedMs = clock.now();
    });
    for (let step = 0; step < 30; step += 1) await clock.advance(100);
    await wait;
    return endedMs - startedMs;
  };
  return { clock, collector, hang, waitedMs };
}

describe('a cluster that hangs', () => {
  it('delays the fleet snapshot by 400ms once', async () => {
    const { clock, collector, hang, waitedMs } = fleet();
    assert.equal(await waitedMs(), 0);
    hang();
    await clock.advance(6_000);
    assert.equal(await waitedMs(), 400);
    await clock.advance(6_000);
    assert.equal(await waitedMs(), 0);
    collector.dispose();
  });

  it('delays it by one second if the cluster was never read', async () => {
    const { collector, hang, waitedMs } = fleet();
    hang();
    assert.equal(await waitedMs(), 1_000);
    collector.dispose();
  });

  it('does not delay another cluster', async () => {
    const { collector, hang, waitedMs } = fleet();
    hang();
    assert.equal(await waitedMs('good'), 0);
    assert.notEqual(collector.snapshot().clusters[0]?.freshness.lastSuccessMs, null);
    collector.dispose();
  });
});

describe('a refresh', () => {
  it('retries if it shared a failed request that was sent earlier', async () => {
    const clock = new FakeClock();
    const proxmox = new FakeProxmox();
    const reader = createReader([proxmox], clock);
    const collector = createFleetCollector({
      readers: [reader],
      clock,
      logger: nullLogger,
      random: () => 0.5,
      pollIntervalMs: 60_000,
    });
    const rows = proxmox.lists['/cluster/status'];
    let settle: (data: unknown) => void = () => undefined;
    proxmox.lists['/cluster/status'] = new Promise((resolve) => {
      settle = resolve;
    });
    void reader.read('status');
    await clock.advance(1_000);
    proxmox.lists['/cluster/status'] = rows;
    const refreshed = collector.refresh();
    await clock.advance(1_000);
    settle(failure('timeout'));
    await clock.advance(1_000);
    assert.deepEqual(await refreshed, ['x']);
    collector.dispose();
  });
});

describe('a refresh of a recovered cluster', () => {
  it('retries a list whose earlier request was still hanging', async () => {
    const clock = new FakeClock();
    const proxmox = new FakeProxmox();
    const collector = createFleetCollector({
      readers: [createReader([proxmox], clock)],
      clock,
      logger: nullLogger,
      random: () => 0.5,
      pollIntervalMs: 60_000,
    });
    const rows = proxmox.lists['/cluster/resources'];
    let settle: (data: unknown) => void = () => undefined;
    proxmox.lists['/cluster/resources'] = new Promise((resolve) => {
      settle = resolve;
    });
    const first = collector.refresh();
    await clock.advance(2_000);
    await first;
    const second = collector.refresh();
    await clock.advance(2_000);
    proxmox.lists['/cluster/resources'] = rows;
    settle(failure('timeout'));
    await clock.advance(2_000);
    assert.deepEqual(await second, ['x']);
    assert.equal(collector.snapshot().clusters[0]?.sections.resources.error, null);
    collector.dispose();
  });
});

describe('list timing', () => {
  it('reports the typical duration, the time in flight and slow failures', async () => {
    const clock = new FakeClock();
    const proxmox = new FakeProxmox();
    const reader = createReader([proxmox], clock);
    await reader.read('version');
    assert.deepEqual(reader.timing('status'), { typicalMs: null, slowFailure: null, inFlightMs: null });
    let settle: (data: unknown) => void = () => undefined;
    const rows = proxmox.lists['/cluster/status'];
    const hold = (): void => {
      proxmox.lists['/cluster/status'] = new Promise((resolve) => {
        settle = resolve;
      });
    };
    hold();
    const first = reader.read('status');
    await clock.advance(1_500);
    assert.equal(reader.timing('status').inFlightMs, 1_500);
    settle(rows);
    await first;
    assert.deepEqual(reader.timing('status'), { typicalMs: 1_500, slowFailure: null, inFlightMs: null });
    hold();
    const second = reader.read('status');
    await clock.advance(5_000);
    settle(failure('timeout'));
    await second;
    assert.equal(reader.timing('status').slowFailure?.code, 'timeout');
    assert.equal(reader.timing('status').typicalMs, 1_500);
    proxmox.lists['/cluster/status'] = failure('connectionRefused');
    await reader.read('status');
    assert.equal(reader.timing('status').slowFailure, null);
  });

  it('discounts one slow response, but follows repeated ones', async () => {
    const clock = new FakeClock();
    const proxmox = new FakeProxmox();
    const reader = createReader([proxmox], clock);
    await reader.read('version');
    const rows = proxmox.lists['/nodes'];
    const usualAfter = async (durationMs: number): Promise<number | null> => {
      let settle: (data: unknown) => void = () => undefined;
      proxmox.lists['/nodes'] = new Promise((resolve) => {
        settle = resolve;
      });
      const reading = reader.read('nodes');
      await clock.advance(durationMs);
      settle(rows);
      await reading;
      return reader.timing('nodes').typicalMs;
    };
    assert.equal(await usualAfter(20), 20);
    assert.equal(await usualAfter(800), 100);
    assert.deepEqual([await usualAfter(800), await usualAfter(800), await usualAfter(800)], [200, 400, 800]);
    assert.equal(await usualAfter(20), 20);
  });

  it('ignores the first responses, which include connection setup', async () => {
    const reader = createReader([new FakeProxmox()]);
    await Promise.all([reader.read('status'), reader.read('nodes')]);
    assert.deepEqual([reader.timing('status').typicalMs, reader.timing('nodes').typicalMs], [null, null]);
    await reader.read('nodes');
    assert.equal(reader.timing('nodes').typicalMs, 0);
  });

  it('ignores the time of a failover', async () => {
    const clock = new FakeClock();
    const first = new FakeProxmox();
    const second = new FakeProxmox();
    const reader = createReader([first, second], clock);
    await reader.read('version');
    await reader.read('haRules');
    let fail: (error: Error) => void = () => undefined;
    first.lists['/cluster/ha/rules'] = new Promise((_resolve, reject) => {
      fail = reject;
    });
    const reading = reader.read('haRules');
    await clock.advance(5_000);
    fail(failure('timeout'));
    assert.equal((await reading).state, 'read');
    assert.equal(reader.timing('haRules').typicalMs, 0);
  });

  it('applies a cluster failure to unrequested lists until the cluster recovers', async () => {
    const clock = new FakeClock();
    const proxmox = new FakeProxmox();
    const reader = createReader([proxmox], clock);
    let fail: (error: Error) => void = () => undefined;
    proxmox.lists['/cluster/status'] = new Promise((_resolve, reject) => {
      fail = reject;
    });
    proxmox.lists['/nodes'] = proxmox.lists['/cluster/status'];
    proxmox.lists['/version'] = never;
    const readings = [reader.read('status'), reader.read('nodes')];
    await clock.advance(5_000);
    fail(failure('timeout'));
    await Promise.all(readings);
    assert.equal(reader.timing('haRules').slowFailure?.code, 'timeout');
    await reader.read('haStatus');
    assert.deepEqual(
      [reader.timing('haRules').slowFailure, reader.timing('nodes').slowFailure],
      [null, null],
    );
  });
});
