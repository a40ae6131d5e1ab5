import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { ClusterInputs } from '../../../../src/aggregator/collect/backups/clusterInputs.ts';
import { runBackupJob } from '../../../../src/simulator/world/backupJobs.ts';
import { backupServer } from '../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import type { DiskFaults } from '../../../../src/simulator/world/model.ts';
import type { SimReplicationJob } from '../../../../src/simulator/world/replicas.ts';
import { measureStorageRequests, withLocalPools } from '../../../support/alarmSimulation/storageRequests.ts';
import { WatchedCluster } from '../../../support/alarmSimulation/watchedCluster.ts';

const minuteMs = 60_000;

describe('storage incidents', () => {
  let cluster: WatchedCluster;
  let node: string;
  let job: SimReplicationJob;

  /** Returns a cluster that has not been read yet. Its guests are on the ZFS storage. */
  function createCluster(): WatchedCluster {
    const created = new WatchedCluster({
      ha: 0,
      addressing: 'firstNode',
      customize: (spec) =>
        withLocalPools({ ...spec, guests: spec.guests.map((guest) => ({ ...guest, storage: 'tank' })) }),
    });
    node = created.nodes[1] ?? '';
    const found = created.actualState.replications[1];
    assert.ok(found);
    job = found;
    return created;
  }
  beforeEach(() => {
    cluster = createCluster();
  });
  afterEach(() => cluster.dispose());

  const setFaults = (diskFaults: DiskFaults): void => {
    Object.assign(cluster.actualState.nodes.get(node) ?? {}, { diskFaults });
  };
  /** Returns the kind and severity of each alarm that needs attention, after some time. */
  const alarmsAfter = async (durationMs: number): Promise<string[]> => {
    await cluster.run(durationMs);
    return cluster
      .alarms()
      .filter(({ severity }) => severity !== 'info')
      .map(({ kind, severity }) => `${kind} ${severity}`);
  };
  const runningVmids = (): number[] =>
    cluster.guestsOn(node).flatMap(({ vmid, status }) => (status === 'running' ? [vmid] : []));

  it('report a degraded pool with its guests, then its failure and its repair', async () => {
    assert.deepEqual(await alarmsAfter(10_000), []);
    setFaults({ poolHealth: 'DEGRADED', smartHealth: 'FAILED!' });
    assert.deepEqual(await alarmsAfter(3 * minuteMs), ['zfsPoolUnhealthy warning', 'diskFailing warning']);
    assert.notDeepEqual(runningVmids(), []);
    assert.deepEqual(
      cluster.alarms('zfsPoolUnhealthy')[0]?.guests.map(({ vmid }) => vmid),
      runningVmids(),
    );
    setFaults({ poolHealth: 'SUSPENDED' });
    assert.deepEqual(await alarmsAfter(3 * minuteMs), ['zfsPoolUnhealthy critical']);
    setFaults({});
    assert.deepEqual(await alarmsAfter(3 * minuteMs), []);
  });

  it('do not wake the disks with every read of an unchanged pool', async () => {
    await cluster.run(minuteMs);
    cluster.requests.length = 0;
    await cluster.run(5 * minuteMs);
    assert.deepEqual(
      cluster.requests.filter((path) => /disks\/(?:list|smart)/.test(path)),
      [],
    );
  });

  it('name the failed member of a pool, which is read again as soon as the pool is unhealthy', async () => {
    const detailPath = `/nodes/${node}/disks/zfs/tank`;
    const namedDisks = (): string[] =>
      cluster.alarms('zfsPoolUnhealthy')[0]?.explanation.match(/SIM\d+/g) ?? [];
    await cluster.run(5_000);
    setFaults({ poolHealth: 'DEGRADED' });
    cluster.requests.length = 0;
    await cluster.run(2 * minuteMs + 10_000);
    assert.deepEqual(namedDisks(), [`SIM${cluster.actualState.nodes.get(node)?.nodeId}01`]);
    assert.deepEqual(
      cluster.requests.filter((path) => path.includes('/disks/zfs/')),
      [detailPath],
    );
    cluster.faults.set({ kind: 'hang', path: detailPath });
    assert.deepEqual(await alarmsAfter(3 * minuteMs), ['zfsPoolUnhealthy warning']);
    assert.deepEqual(namedDisks(), []);
  });

  for (const [faults, expected] of [
    [{ pendingSectors: 1 }, []],
    [{ metadataRatio: 0.91 }, ['thinMetadataFull warning']],
    [{ metadataRatio: 1 }, ['thinMetadataFull critical']],
    [{ remainingLifePercent: -4 }, ['diskWornOut warning']],
    [{ smartHealth: 'FAILURE PREDICTION THRESHOLD EXCEEDED [asc=5d, ascq=0]' }, ['diskFailing warning']],
    [
      { smartHealth: 'SMART Disabled', remainingLifePercent: 11, poolHealth: 'NEW-STATE' },
      ['zfsErrors warning'],
    ],
  ] as const)
    it(`judge ${JSON.stringify(faults)} right after the start`, async () => {
      setFaults(faults);
      assert.deepEqual(await alarmsAfter(5_000), expected);
    });

  it('keep the alarm of a pool that can no longer be read, and record the reason', async () => {
    setFaults({ poolHealth: 'DEGRADED' });
    await cluster.run(5_000);
    cluster.faults.set({ kind: 'hang', path: `/nodes/${node}/disks/zfs` });
    assert.deepEqual(await alarmsAfter(3 * minuteMs), ['zfsPoolUnhealthy warning']);
    const record = cluster.collector.snapshot().nodes.find(({ name }) => name === node);
    assert.deepEqual(
      record?.diskHealth?.readErrors.map(({ part }) => part),
      ['zfsPools'],
    );
  });

  it('keep a mirror without a healthy disk critical until its devices show a repair', async () => {
    setFaults({ poolHealth: 'DEGRADED', survivorState: 'DEGRADED' });
    assert.deepEqual(await alarmsAfter(5_000), ['zfsPoolUnhealthy critical']);
    setFaults({ poolHealth: 'DEGRADED' });
    cluster.faults.set({ kind: 'hang', path: `/nodes/${node}/disks/zfs/tank` });
    assert.deepEqual(await alarmsAfter(3 * minuteMs), ['zfsPoolUnhealthy critical']);
    cluster.faults.set({ kind: 'none' });
    assert.deepEqual(await alarmsAfter(3 * minuteMs), ['zfsPoolUnhealthy warning']);
  });

  it('report unreadable sectors until a read shows that they are gone', async () => {
    const reread = async (): Promise<string[]> => {
      await Promise.all([cluster.collector.refresh(undefined, true), cluster.run(minuteMs)]);
      return alarmsAfter(5_000);
    };
    setFaults({ pendingSectors: 8 });
    assert.deepEqual(await alarmsAfter(5_000), ['diskFailing warning']);
    setFaults({ pendingSectors: 0 });
    cluster.faults.set({ kind: 'hang', path: `/nodes/${node}/disks/smart` });
    assert.deepEqual(await reread(), ['diskFailing warning']);
    cluster.faults.set({ kind: 'none' });
    assert.deepEqual(await reread(), []);
  });

  it('only warn that new disks may not fit on thick LVM', async () => {
    const storage = cluster.actualState.storages.find(({ storage: name }) => name === 'tank');
    assert.ok(storage);
    Object.assign(storage, { type: 'lvm' });
    storage.usedBytes.set(node, storage.totalBytes);
    assert.deepEqual(await alarmsAfter(20_000), ['storageFull warning']);
    assert.deepEqual(cluster.alarms('storageFull')[0]?.guests, []);
  });

  it('keep the last sync of a replica when its source fails, also across a restart', async () => {
    await cluster.run(5_000);
    const saved = cluster.collector.saveState('sim');
    assert.ok(saved);
    await cluster.dispose();
    cluster = createCluster();
    cluster.command((behavior, nowMs) => behavior.setNodePower(node, false, nowMs));
    cluster.faults.set({ kind: 'hang', path: `/nodes/${node}/replication` });
    cluster.collector.restoreState('sim', saved, cluster.clock.now());
    await cluster.run(minuteMs);
    const target = cluster.collector
      .snapshot()
      .clusters[0]?.replicationTargets.find((row) => row.target === job.target);
    assert.equal(target?.oldestSyncMs, job.lastSync * 1000);
  });

  it("report a failed backup that has left the cluster's task list", async () => {
    const [vmid = 0] = runningVmids();
    const nowMs = cluster.clock.now();
    const { tasks } = cluster.actualState;
    runBackupJob(
      cluster.actualState,
      node,
      { startMs: nowMs - minuteMs, endMs: nowMs },
      { errors: new Map([[vmid, 'timeout']]) },
    );
    for (let count = 0; count < 30; count += 1)
      tasks.finish(tasks.start(node, 'aptupdate', '', nowMs), nowMs);
    assert.deepEqual(await alarmsAfter(5_000), ['backupFailed warning']);
    assert.deepEqual(
      cluster.alarms('backupFailed')[0]?.guests.map((guest) => guest.vmid),
      [vmid],
    );
  });

  it('keep one alarm for a job that fails repeatedly', async () => {
    const errors = new Map(runningVmids().map((vmid) => [vmid, 'timeout']));
    const idsAfterFailure = async (): Promise<string[]> => {
      const nowMs = cluster.clock.now();
      runBackupJob(cluster.actualState, node, { startMs: nowMs, endMs: nowMs }, { errors });
      await cluster.run(minuteMs);
      return cluster.alarms('backupFailed').map(({ id }) => id);
    };
    const first = await idsAfterFailure();
    assert.equal(first.length, 1);
    assert.deepEqual(await idsAfterFailure(), first);
  });

  it('report a guest whose backups were removed, until it has one again', async () => {
    await cluster.dispose();
    cluster = new WatchedCluster({
      customize: (spec) => ({ ...spec, storages: [...spec.storages, backupServer] }),
    });
    const [vmid = 0] = runningVmids();
    const { volumes } = cluster.actualState;
    for (const volume of volumes.listByGuest(vmid)) if (volume.content === 'backup') volumes.free(volume);
    assert.deepEqual(await alarmsAfter(10_000), ['backupMissing warning']);
    const [alarm] = cluster.alarms('backupMissing');
    assert.ok(alarm);
    assert.deepEqual(
      alarm.guests.map((guest) => guest.vmid),
      [vmid],
    );
    // No end is confirmed while a round is being evaluated.
    await cluster.clock.advance(1_500);
    const nowMs = cluster.clock.now();
    runBackupJob(cluster.actualState, node, { startMs: nowMs, endMs: nowMs });
    assert.deepEqual([await alarmsAfter(20_000), cluster.engine.canConfirmEnd(alarm)], [[], false]);
    assert.deepEqual([await alarmsAfter(minuteMs), cluster.engine.canConfirmEnd(alarm)], [[], true]);
  });

  it('evaluate the backups again only when their inputs have changed', async () => {
    await cluster.run(30_000);
    const inputs = mock.method(ClusterInputs.prototype, 'of');
    await cluster.run(minuteMs).finally(() => inputs.mock.restore());
    assert.equal(inputs.mock.callCount(), 0);
  });

  it('list guests in no backup job as information', async () => {
    cluster.actualState.backupJobs = [];
    assert.deepEqual(await alarmsAfter(5_000), []);
    assert.notDeepEqual(cluster.alarms('noBackupJob')[0]?.guests ?? [], []);
  });
});

describe('storage health and placement', () => {
  it('cost an idle five-node cluster at most 20 requests a minute', async () => {
    const perMinute = await measureStorageRequests(15);
    const total = [...perMinute.values()].reduce((sum, value) => sum + value, 0);
    assert.ok(total > 0 && total <= 20, JSON.stringify([...perMinute]));
  });
});
