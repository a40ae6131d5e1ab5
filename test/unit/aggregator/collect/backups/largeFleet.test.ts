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

  it('are spread after the first hundred guests, and still finish', async () => {
    const cluster = createCluster(300, new GuestReadThrottle());
    const early = await inspectedAfter(cluster, minuteMs);
    assert.ok(early >= 100 && early <= 175, `${early} guests`);
    assert.notEqual(cluster.record(400)?.backup.health, 'ok');
    assert.ok((await inspectedAfter(cluster, minuteMs)) - early <= 50);
    assert.equal(await inspectedAfter(cluster, 3 * minuteMs), 300);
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

describe('the summary of a cluster', () => {
  const disks = { scsi0: 'local:vm-101-disk-0,size=1G', scsi1: 'local:vm-101-disk-1,size=1G' };
  async function readDisks({ tracker }: BackupCluster, vmid: number): Promise<void> {
    tracker.profiles.record({ vmid, kind: 'qemu', node: 'pve1' }, { digest: 'd', ...disks });
    await tracker.readAll();
  }

  /** Returns a cluster without jobs, whose summary has just been published with the disks of its first guest. */
  async function createPublished(guestCount: number): Promise<BackupCluster> {
    const cluster = createCluster(guestCount, new GuestReadThrottle());
    await inspectedAfter(cluster, 2.5 * minuteMs);
    await cluster.tracker.readAll();
    await cluster.clock.advance(minuteMs / 2);
    await readDisks(cluster, 101);
    return cluster;
  }

  it('has the details of a guest at once in a small cluster', async () => {
    const cluster = await createPublished(10);
    await readDisks(cluster, 102);
    assert.equal(cluster.tracker.availability.get(102)?.diskBytes, 2 ** 31);
  });

  it('has them with the next batch in a large cluster', async () => {
    const cluster = await createPublished(600);
    await readDisks(cluster, 700);
    assert.equal(cluster.tracker.availability.get(700)?.diskBytes, undefined);
    await inspectedAfter(cluster, 35_000);
    assert.equal(cluster.tracker.availability.get(700)?.diskBytes, 2 ** 31);
  });

  it('has a changed verdict at once in a large cluster', async () => {
    const cluster = await createPublished(600);
    const smbios1 = 'uuid=6f1d2c3e-0000-4000-8000-000000000700';
    cluster.responses.set('/nodes/pve1/qemu/700/config', { digest: 'd', smbios1, scsi0: disks.scsi0 });
    cluster.responses.set('/nodes/pve1/vzdump/extractconfig', `smbios1: ${smbios1}\n`);
    assert.equal(cluster.tracker.availability.get(700)?.state, 'unknown');
    await cluster.tracker.reader.inspector.read(700);
    await cluster.tracker.readAll();
    assert.notEqual(cluster.tracker.availability.get(700)?.state, 'unknown');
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
