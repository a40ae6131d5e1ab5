import { joinSentences } from '../../../../base/text.ts';
import { isReplicaAction } from '../../../../contract/intent/replicaActions.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { consequenceMessages } from '../../checks/consequences/consequenceMessages.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { approvedActionMessages } from './actions/approvedActionMessages.ts';
import type { ActionResult } from './actions/guardedAction.ts';
import { actionOf } from './actions/guardedActions.ts';
import { approvedStateOf } from './approvedState.ts';

/** Reports what an executed request has done to its guest's replication jobs and replicas. */

/** Reads a guest's jobs. Resolves to `undefined` on failure, which must not prevent an approved action. */
export async function readGuestJobs(api: ClusterApi, vmid: number) {
  const jobs = await orNull(pveApi.replicationJobs.readAll(api));
  return jobs?.flatMap(({ id, guest, target }) => (guest === vmid ? { job: id, target } : []));
}

/** Adds a sentence for each job. The outcome stays that of the action itself, because scripts compare it. */
export function withReplicaResult(record: ApprovalRequestRecord, result: ActionResult): ActionResult {
  const { replicationJobs = [] } = approvedStateOf(record);
  // The action itself reports on the replicas that it deletes.
  const jobs = replicationJobs.filter(
    ({ job, target }) =>
      !record.target?.replicas?.some((replica) => replica.job === job && replica.target === target),
  );
  const { name } = actionOf(record);
  const { outcome, message } = result;
  if (jobs.length === 0 || isReplicaAction(name)) return result;
  if (name === 'rollback' && /snapshot '[^']+' does not exist on/.test(message ?? ''))
    return {
      outcome,
      message: joinSentences(message, ...jobs.map((job) => approvedActionMessages.snapshotNotOnReplica(job))),
    };
  if (outcome !== 'done' && outcome !== 'done_with_warnings') return result;
  const describe = {
    destroy: approvedActionMessages.replicaRemains,
    rollback: consequenceMessages.replicaAfterRollback,
    restore:
      record.kind === 'qemu' ? approvedActionMessages.replicaDiverged : consequenceMessages.replicaReplaced,
  }[name];
  return {
    outcome,
    isWarning: true,
    message: joinSentences(message, ...jobs.map((job) => describe(job))),
  };
}
