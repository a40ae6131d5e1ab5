import assert from 'node:assert/strict';
import { createFleetCollector } from '../../../../src/aggregator/collect/fleetCollector.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { CollectedCluster, createReader, FakeProxmox, failure, rowsOf } from './harness.ts';

const hourMs = 3_600_000;

function fleet() {
  const clock = new FakeClock();
  const proxmox = new FakeProxmox();
  const reader = createReader([proxmox], clock);
  const collector = createFleetCollector({
    readers: [reader],
    clock,
    logger: nullLogger,
    random: () => 0.5,
    pollIntervalMs: 5_000,
  });
  const readFreshness = async () => {
    const fresh = collector.ensureFresh(5_000, 2_000);
    await clock.advance(2_000);
    await fresh;
    return collector.snapshot().clusters[0]?.freshness;
  };
  return { clock, proxmox, reader, collector, readFreshness };
}

describe('after the system clock is set back by an hour, the collector', () => {
  it('does not treat old data as fresh', async () => {
    const { clock, proxmox, collector, readFreshness } = fleet();
    await readFreshness();
    await clock.advance(60_000);
    clock.shiftWallClock(-hourMs);
    proxmox.calls.length = 0;
    await readFreshness();
    assert.ok(proxmox.calls.includes('/cluster/status'));
    collector.dispose();
  });

  it('retries a failed cluster after the normal backoff', async () => {
    const { clock, proxmox, collector, readFreshness } = fleet();
    proxmox.forcedError = failure('hostNotFound');
    assert.equal((await readFreshness())?.error?.code, 'hostNotFound');
    clock.shiftWallClock(-hourMs);
    proxmox.forcedError = null;
    await clock.advance(60_000);
    await readFreshness();
    assert.equal((await readFreshness())?.error, null);
    collector.dispose();
  });

  it('probes a failed endpoint after the normal backoff', async () => {
    const clock = new FakeClock();
    const first = new FakeProxmox();
    const second = new FakeProxmox();
    const { endpoints } = createReader([first, second], clock);
    second.forcedError = failure('hostNotFound');
    await endpoints.probeOthers(true, 'n1');
    clock.shiftWallClock(-hourMs);
    second.forcedError = null;
    await clock.advance(10_000);
    await endpoints.probeOthers(true, 'n1');
    await clock.advance(0);
    assert.equal(endpoints.describe()[1]?.error, null);
  });
});

describe('durations after the system clock is set back by an hour', () => {
  it('stay correct for an offline node, an HA resource and a failing list', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    const lost = rowsOf(cluster.lists['/cluster/status']).find(({ name }) => name === 'n3');
    Object.assign(lost ?? {}, { online: 0 });
    const service = rowsOf(cluster.lists['/cluster/ha/status/current']).find(({ sid }) => sid === 'vm:100');
    Object.assign(service ?? {}, { state: 'fence' });
    cluster.lists['/cluster/ha/resources'] = failure('httpError', 'as the test wants', 500);
    const ages = () => {
      const now = cluster.clock.now();
      const node = cluster.records.nodes.find(({ name }) => name === 'n3');
      return [
        node?.offlineSinceMs,
        node?.lastOnlineMs,
        cluster.records.resources[0]?.stateSinceMs,
        cluster.section('haResources').error?.sinceMs,
        cluster.section('haResources').readAtMs,
      ].map((ms) => now - (ms ?? Number.NaN));
    };
    await cluster.round();
    const before = ages();
    assert.deepEqual(before, [0, 2_000, 0, 0, 2_000]);
    cluster.clock.shiftWallClock(-hourMs);
    await cluster.round();
    assert.deepEqual(
      ages(),
      before.map((ms) => ms + 2_000),
    );
  });

  it('stay correct while the cluster is unreachable', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    cluster.proxmox.forcedError = failure('connectionRefused');
    await cluster.round();
    cluster.clock.shiftWallClock(-hourMs);
    await cluster.round();
    const { lastSuccessMs, error } = cluster.cluster.freshness;
    assert.deepEqual(
      [lastSuccessMs, error?.sinceMs].map((ms) => cluster.clock.now() - (ms ?? Number.NaN)),
      [4_000, 2_000],
    );
  });
});

describe('after the machine sleeps, the collector', () => {
  it('does not treat old data as fresh', async () => {
    const { clock, proxmox, collector, readFreshness } = fleet();
    await readFreshness();
    // The monotonic clock stops during sleep.
    clock.shiftWallClock(hourMs);
    proxmox.calls.length = 0;
    await readFreshness();
    assert.ok(proxmox.calls.includes('/cluster/status'));
    collector.dispose();
  });
});
