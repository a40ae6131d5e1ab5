import assert from 'node:assert/strict';
import { savedInventorySchema } from '../../../../src/aggregator/collect/inventory/inventory.ts';
import { toFleetStatus } from '../../../../src/cli/status/fleetStatus.ts';
import { runBackupJob } from '../../../../src/simulator/world/backupJobs.ts';
import { stopGuest } from '../../../../src/simulator/world/guestJobs.ts';
import { removeGuest } from '../../../../src/simulator/world/guestLifecycle.ts';
import { type AlarmScenario, useAlarmScenarios } from '../../../support/alarmSimulation/alarmScenario.ts';
import type { WatchedClusterOptions } from '../../../support/alarmSimulation/watchedCluster.ts';

const limitedTo = (...vmids: number[]) => [
  { path: '/', privileges: ['Sys.Audit', 'Datastore.Audit'] },
  ...vmids.map((vmid) => ({ path: `/vms/${vmid}`, privileges: ['VM.Audit'] })),
];
const problems = ['guestDiskFull critical', 'guestStopped critical'];
const statusOf = (cluster: AlarmScenario) =>
  toFleetStatus({ ...cluster.collector.snapshot(), alarms: cluster.alarms() }, []).state;

function breakGuests(cluster: AlarmScenario): void {
  stopGuest(cluster.guest(101));
  cluster.guest(103).filesystemRatio = 1;
}

describe('guests and storages that vanish from the list', () => {
  const start = useAlarmScenarios();

  async function startWithProblems(options?: WatchedClusterOptions): Promise<AlarmScenario> {
    const cluster = await start(options);
    assert.deepEqual(cluster.takeSent(), []);
    assert.equal(statusOf(cluster), 'ok');
    breakGuests(cluster);
    await cluster.expectAfter(1.5, ...problems);
    cluster.takeSent();
    return cluster;
  }

  for (const visible of [[100], []])
    it(`keep their alarms while ${visible.length} guests are visible, and when access returns`, async () => {
      const cluster = await startWithProblems();
      cluster.setPermissions(limitedTo(...visible));
      await cluster.run(4 * 60_000, () => assert.notEqual(statusOf(cluster), 'ok'));
      assert.deepEqual(cluster.takeSent(), ['started accessReduced']);
      cluster.setPermissions(null);
      await cluster.expectAfter(1, ...problems);
      assert.deepEqual(cluster.takeSent(), ['resolved accessReduced']);
    });

  it('get no all-clear if they stayed off after an outage of their node', async () => {
    const cluster = await start();
    const { name } = cluster.node(2);
    for (const guest of cluster.guestsOn(name)) guest.onboot = false;
    for (const isOn of [false, true]) {
      cluster.command((world, now) => world.setNodePower(name, isOn, now));
      await cluster.run(isOn ? 5 * 60_000 : 60_000);
    }
    assert.deepEqual(cluster.takeSent(), ['resolved nodeLost', 'started guestStopped', 'started nodeLost']);
    cluster.setPermissions(limitedTo(100));
    await cluster.run(60_000);
    assert.deepEqual(cluster.takeSent(), ['started accessReduced']);
  });

  it('keep their state across a restart', async () => {
    const first = await startWithProblems();
    first.setPermissions(limitedTo(100));
    await first.run(30_000);
    const saved = first.collector.saveState('sim') ?? assert.fail();
    const inventory = savedInventorySchema.parse(JSON.parse(JSON.stringify(saved.inventory)));
    const second = await start({ permissions: limitedTo(100) }, (cluster) => {
      breakGuests(cluster);
      cluster.collector.restoreState('sim', { ...saved, inventory }, cluster.clock.now());
    });
    await second.expectAfter(0, 'accessReduced warning');
    second.setPermissions(null);
    await second.expectAfter(0.25, ...problems);
  });

  it('end their alarms once a deletion is confirmed, also for a token that was always limited', async () => {
    const cluster = await startWithProblems({ permissions: limitedTo(100, 101, 103) });
    cluster.faults.set({ kind: '500', path: '/cluster/nextid' });
    for (const vmid of [101, 103]) removeGuest(cluster.actualState, cluster.guest(vmid));
    cluster.setPermissions(limitedTo(100));
    await cluster.run(25_000);
    assert.deepEqual(cluster.takeSent(), []);
    cluster.faults.set({ kind: 'none' });
    await cluster.expectAfter(1.5);
    assert.deepEqual(cluster.takeSent(), ['resolved guestDiskFull', 'resolved guestStopped']);
  });

  it('send nothing about guests that are deleted before or while others are hidden', async () => {
    const cluster = await start({}, (idle) => {
      const endMs = idle.clock.now() - 60_000;
      runBackupJob(
        idle.actualState,
        idle.node(0).name,
        { startMs: endMs - 60_000, endMs },
        { errors: new Map([[106, 'broken pipe']]) },
      );
      removeGuest(idle.actualState, idle.guest(106));
    });
    cluster.setPermissions(limitedTo(100, 101));
    await cluster.run(60_000);
    cluster.faults.set({ kind: 'slow', path: '/cluster/nextid', delayMs: 2_000 });
    removeGuest(cluster.actualState, cluster.guest(101));
    await cluster.run(60_000);
    assert.deepEqual(cluster.takeSent(), ['started accessReduced']);
  });

  it('are forgotten after the configured time', async () => {
    const cluster = await start();
    cluster.setPermissions(limitedTo(100));
    await cluster.expectAfter(1, 'accessReduced warning');
    cluster.setThresholds({ hiddenRetentionDays: 0 });
    await cluster.expectAfter(0.5);
  });

  it('keep the alarm of a hidden storage, and end that of a deleted one', async () => {
    const cluster = await start();
    const storage = cluster.storage('backups');
    storage.usedBytes.set('', storage.totalBytes);
    await cluster.expectAfter(1, 'storageFull critical');
    cluster.setPermissions([{ path: '/', privileges: ['Sys.Audit', 'VM.Audit'] }]);
    await cluster.run(60_000);
    assert.deepEqual(cluster.takeSent(), ['started accessReduced', 'started storageFull']);
    Object.assign(cluster.actualState, {
      storages: cluster.actualState.storages.filter((other) => other !== storage),
    });
    cluster.setPermissions(null);
    await cluster.expectAfter(1);
    assert.deepEqual(cluster.takeSent(), ['resolved accessReduced', 'resolved storageFull']);
  });
});
