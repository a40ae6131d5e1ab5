import assert from 'node:assert/strict';
import { GuestReadThrottle } from '../../../../../src/aggregator/collect/guestConfigs/guestReadThrottle.ts';
import { buildGuest, buildStorage } from '../../../../support/fleetBuilders.ts';
import { BackupCluster, nightly } from './backupCluster.ts';

const minuteMs = 60_000;

/** Returns a cluster whose guests each have a backup that awaits its inspection. */
function createCluster(guestCount: number, throttle: GuestReadThrottle): BackupCluster {
  const cluster = new BackupCluster();
  const guests = Array.from({ length: guestCount }, (_, index) => buildGuest(101 + index, { node: 'pve1' }));
  const storages = [buildStorage('pbs', { node: null, nodes: ['pve1'], content: ['backup'] })];
  cluster.records = { ...cluster.records, guests, storages };
  cluster.permissions = { '/': { 'Datastore.Allocate': 1, 'Sys.Audit': 1 } };
  cluster.responses.set(
    '/nodes/pve1/storage/pbs/content',
    guests.map(({ vmid }) => ({ volid: `pbs:${vmid}`, vmid, ctime: 20, format: 'pbs-vm' })),
  );
  for (const { vmid } of guests) cluster.responses.set(`/nodes/pve1/qemu/${vmid}/config`, { digest: 'd' });
  cluster.responses.set('/nodes/pve1/vzdump/extractconfig', 'cores: 1\n');
  cluster.throttle = throttle;
  cluster.restart();
  return cluster;
}

/** Polls a cluster every five seconds, and returns how many guests have been inspected so far. */
async function inspectedAfter(cluster: BackupCluster, durationMs: number): Promise<number> {
  for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 5_000) {
    await cluster.tracker.readAll();
    await cluster.clock.advance(5_000);
  }
  return cluster.calls.filter((path) => path.endsWith('/config')).length;
}

/** Returns a throttle that 99 other clusters are using. */
function createBusyThrottle(): GuestReadThrottle {
  const throttle = new GuestReadThrottle();
  for (let count = 0; count < 99; count++) throttle.setActive({}, true);
  return throttle;
}

describe('the inspections of backups', () => {
  it('are not slowed down in a single cluster', async () => {
    assert.equal(await inspectedAfter(createCluster(100, new GuestReadThrottle()), minuteMs / 2), 100);
  });

  it('keep to their share of the reads in a large fleet, and still finish', async () => {
    const cluster = createCluster(100, createBusyThrottle());
    // One read a second is 20 guests a minute. The first batch does not wait.
    const count = await inspectedAfter(cluster, 2 * minuteMs);
    assert.ok(count >= 30 && count <= 51, `${count} guests`);
    assert.equal(await inspectedAfter(cluster, 4 * minuteMs), 100);
  });

  it('are not throttled while a user is waiting', async () => {
    const cluster = createCluster(50, createBusyThrottle());
    assert.ok((await inspectedAfter(cluster, 10_000)) < 50);
    await cluster.tracker.reader.inspector.read();
    assert.equal(await inspectedAfter(cluster, 0), 50);
  });

  for (const [event, act] of [
    ['they have finished', (cluster: BackupCluster) => inspectedAfter(cluster, 6 * minuteMs)],
    ['the cluster is no longer polled', (cluster: BackupCluster) => cluster.clock.advance(2 * minuteMs)],
    ['the cluster is removed', (cluster: BackupCluster) => cluster.tracker.dispose()],
  ] as const)
    it(`release their share when ${event}`, async () => {
      const throttle = createBusyThrottle();
      const { intervalMs } = throttle;
      const cluster = createCluster(100, throttle);
      await inspectedAfter(cluster, 10_000);
      assert.ok(throttle.intervalMs > intervalMs);
      await act(cluster);
      assert.equal(throttle.intervalMs, intervalMs);
    });
});

describe('the backup records of a node', () => {
  it('are kept once if they are equal', async () => {
    const cluster = new BackupCluster();
    cluster.jobs = [{ ...nightly, exclude: '102' }];
    cluster.addRun(10);
    assert.deepEqual((await cluster.states()).slice(0, 3), ['ok', 'noJob', 'ok']);
    assert.equal(cluster.record(101), cluster.record(103));
  });
});
