import { joinSentences } from '../../../../../base/text.ts';
import { storageOfVolume } from '../../../../../base/volumeId.ts';
import type { RequestReplica, RequestTarget } from '../../../../../contract/intent/approvalRequest.ts';
import { findReplicaRisk } from '../../../checks/guards/replicas/replicaRisk.ts';
import { scanStorage } from '../../../checks/guards/volumes/storageScan.ts';
import { findUnseenUse, findUsers } from '../../../checks/guards/volumes/volumeUsers.ts';
import { findJob } from '../../../checks/replication/guestJobs.ts';
import { deleteVolume } from '../../../execution/irreversible/deleteVolume.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { deletionJob } from '../volumes/deletionJob.ts';
import { volumeRequestMessages } from '../volumes/volumeRequestMessages.ts';
import { approvedActionMessages as messages } from './approvedActionMessages.ts';
import type { ActionResult, ActionSubject, ApprovalBlocker, FollowUpContext } from './guardedAction.ts';

/** The replicas that a request names. */

const unnamed = { name: '', taken_at: null, description: null, with_memory: false };

/** The target of a deletion that keeps all replicas. */
export const keptReplicas: RequestTarget = { ...unnamed, replicas: [], keep_replicas: true };

/** Returns the target of a request that deletes these replicas. */
export function toReplicaTarget(replicas: RequestReplica[]): RequestTarget | null {
  return replicas.length === 0 ? null : { ...unnamed, replicas };
}

/** Blocks a request whose replica has become the only or the newest copy. Rejects with `HttpFailure`. */
export async function findNewRisk(
  probe: ClusterProbe,
  { vmid, kind, node, target }: ActionSubject,
): Promise<ApprovalBlocker | null> {
  const guest = { vmid, kind, node };
  for (const replica of target?.replicas ?? []) {
    const job = await findJob(probe.api, guest, replica.target);
    const risk = job && (await findReplicaRisk(probe, guest, job))?.text;
    if (risk !== undefined && risk !== replica.risk)
      return { code: 'replica_changed', message: messages.replicaRiskChanged({ risk }) };
  }
  return null;
}

/** Deletes the replicas of a guest that is gone. The outcome stays that of the guest's deletion, because scripts compare it. */
export async function deleteReplicas(
  { vmid, target: named }: ActionSubject,
  result: ActionResult,
  context: FollowUpContext,
): Promise<ActionResult> {
  const warnings: string[] = [];
  for (const { target, volumes } of named?.replicas ?? [])
    for (const volume of volumes) {
      const reason = await deleteReplica(vmid, target, volume, context).catch((error: unknown) => {
        if (error instanceof ChangeRejectedError) return error.detail;
        throw error;
      });
      if (reason !== null) warnings.push(messages.replicaKept({ volume, target, reason }));
    }
  return warnings.length === 0
    ? result
    : { ...result, isWarning: true, message: joinSentences(result.message, ...warnings) };
}

/** Returns why a volume was kept; `null` if it is gone. */
function deleteReplica(
  vmid: number,
  node: string,
  volume: string,
  { cluster, clock, run }: FollowUpContext,
): Promise<string | null> {
  const storage = storageOfVolume(volume);
  return scanStorage(cluster, { storage, node }, clock.now(), async (scan) => {
    const row = scan.volumes.find(({ volid }) => volid === volume);
    if (row === undefined) return null;
    if ((await findUsers(scan, row)).length > 0) return volumeRequestMessages.inUse();
    const use = await findUnseenUse(scan, row, true);
    if (use !== null) return use.text;
    if (!(await scan.probe.isVmidFree(vmid))) return messages.vmidReused({ vmid });
    const job = deletionJob(cluster.api, { node, name: storage }, { volume, vmid, category: 'replica' });
    const { state, message } = await run(job, () => deleteVolume(cluster, node, volume));
    return state === 'deleted' ? null : (message ?? '');
  });
}
