import assert from 'node:assert/strict';
import { compareDeletions } from '../../../src/aggregator/changes/checks/consequences/compareDeletions.ts';
import { volumeFindings } from '../../../src/aggregator/changes/checks/guards/guestData/volumeFindings.ts';
import { readOutageInputs } from '../../../src/aggregator/changes/checks/guards/nodes/readOutageInputs.ts';
import { ClusterProbe } from '../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { destroyGuest } from '../../../src/aggregator/changes/workflows/approvals/actions/destroyGuest.ts';
import { readLiveGuest } from '../../../src/aggregator/changes/workflows/approvals/guestSnapshot.ts';
import { readLastBackup } from '../../../src/aggregator/changes/workflows/approvals/readLastBackup.ts';
import { readAffectedUse } from '../../../src/aggregator/changes/workflows/approvals/volumeGuard.ts';
import { checkOutage } from '../../../src/ha/prediction/checkOutage.ts';
import { startGuest, stopGuest } from '../../../src/simulator/world/guestJobs.ts';
import type { WatchedCluster, WatchedClusterOptions } from '../alarmSimulation/watchedCluster.ts';
import { backUp, damageBackups, subjectsOf } from './subjects.ts';

/** The decisions that read the live cluster, each in a situation where the right answer is "no". */

export interface LiveVerdict {
  readonly options?: WatchedClusterOptions;
  /** Brings the cluster into a state in which the answer is "yes". */
  prepare?(cluster: WatchedCluster): unknown;
  stage(cluster: WatchedCluster): unknown;
  /** Resolves to whether the answer is an unqualified "yes". */
  isFavorable(cluster: WatchedCluster): Promise<boolean>;
}

async function canStopSecondNode({ intentCluster, clock, nodes }: WatchedCluster): Promise<boolean> {
  return checkOutage(await readOutageInputs(intentCluster, clock), nodes[1] ?? '').risks.length === 0;
}

async function readVm(cluster: WatchedCluster) {
  const { vmid } = subjectsOf(cluster).vm;
  const live = await readLiveGuest(cluster.intentCluster.api, 'qemu', vmid, cluster.clock.now());
  assert.ok(!('isDeleted' in live), 'the guest counts as deleted');
  return { live, subject: { cluster: 'sim', kind: 'qemu', vmid, node: live.node, target: null } as const };
}

const backupVerdict = {
  prepare: (cluster: WatchedCluster) => backUp(cluster, subjectsOf(cluster).vm.vmid),
  async isFavorable(cluster: WatchedCluster) {
    const { live, subject } = await readVm(cluster);
    return (
      (await readLastBackup(new ClusterProbe(cluster.intentCluster.api), subject, live.snapshot.config))
        .state === 'found'
    );
  },
};

const deletionVerdict = {
  prepare: (cluster: WatchedCluster) => stopGuest(subjectsOf(cluster).vm),
  async isFavorable(cluster: WatchedCluster) {
    const { live, subject } = await readVm(cluster);
    const blocker = await destroyGuest.blocker(subject, live, cluster.intentCluster);
    const sideEffects = await compareDeletions(
      { deletedVmids: [subject.vmid] },
      new ClusterProbe(cluster.intentCluster.api),
    );
    const use = await readAffectedUse(destroyGuest, subject, cluster.intentCluster);
    return (
      blocker === null &&
      volumeFindings(use, cluster.intentCluster.api).length === 0 &&
      sideEffects.length === 0
    );
  },
};

export const liveVerdicts: Readonly<Record<string, LiveVerdict>> = {
  'a node outage that loses quorum': {
    prepare: ({ actualState }) => Object.assign(actualState, { ceph: null }),
    options: {
      customize: (spec) => ({
        ...spec,
        storages: spec.storages.map((storage) =>
          /rbd|ceph/.test(storage.type) ? { ...storage, type: 'nfs' } : storage,
        ),
      }),
    },
    stage: (cluster) =>
      cluster.command((world, nowMs) => world.setNodePower(subjectsOf(cluster).node.name, false, nowMs)),
    isFavorable: canStopSecondNode,
  },
  'a node outage that blocks Ceph': {
    stage(cluster) {
      const { world, node } = subjectsOf(cluster);
      for (const osd of world.ceph?.osds ?? []) osd.isStopped = osd.node === node.name;
    },
    isFavorable: canStopSecondNode,
  },
  'a node outage during a migration': {
    stage(cluster) {
      const vm = cluster.guestsOn(cluster.nodes[1] ?? '').findLast(({ type }) => type === 'qemu');
      cluster.live.workers.faults.add({ kind: 'slow', type: 'qmigrate', factor: 100 });
      return cluster.post('operator', `/nodes/${cluster.nodes[1]}/qemu/${vm?.vmid}/migrate`, {
        target: cluster.nodes[0] ?? '',
        online: 1,
      });
    },
    isFavorable: canStopSecondNode,
  },
  'a damaged backup': {
    ...backupVerdict,
    stage: (cluster) => damageBackups(cluster, subjectsOf(cluster).vm.vmid),
  },
  "an earlier guest's backup": {
    ...backupVerdict,
    stage: (cluster) =>
      subjectsOf(cluster).vm.config.set('smbios1', 'uuid=00000000-0000-4000-8000-000000000001'),
  },
  'the deletion of a running guest': {
    ...deletionVerdict,
    stage: (cluster) => startGuest(subjectsOf(cluster).vm, cluster.clock.now(), cluster.random),
  },
  'the deletion of a disk that another guest uses': {
    ...deletionVerdict,
    stage(cluster) {
      const { vm, otherVm } = subjectsOf(cluster);
      otherVm.config.set('scsi5', vm.config.get('scsi0') ?? '');
    },
  },
};
