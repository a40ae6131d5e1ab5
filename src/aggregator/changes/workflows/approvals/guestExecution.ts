import { guestLabel } from '../../../../contract/guestName.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import type { Dispatch } from '../../execution/tasks/taskJob.ts';
import { taskRunnerMessages } from '../../execution/tasks/taskRunnerMessages.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { actionOf } from './actions/guardedActions.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { withReplicationJobs } from './approvedState.ts';
import { RequestTakenOverError, type RequestTaskOptions } from './claimedRequest.ts';
import { checkBeforeExecution } from './finalCheck.ts';
import type { LiveGuest } from './guestSnapshot.ts';
import { readGuestJobs } from './replicaResult.ts';
import { RequestTask } from './requestTask.ts';
import type { Send, SubjectExecution } from './subjectExecution.ts';

/** Returns the execution of a request for a guest, which is one call. */
export function guestExecution(
  record: ApprovalRequestRecord,
  cluster: IntentCluster,
  options: RequestTaskOptions,
): SubjectExecution {
  const check = () => checkBeforeExecution(record, cluster, options.requests.guests);
  return {
    check,
    async prepare(markSent) {
      const jobs = await readGuestJobs(cluster.api, record.vmid);
      const live = await check();
      const sent = await markSent(record, {
        approved_material: withReplicationJobs(record, jobs),
        was_running: live.status === 'running' ? 1 : 0,
      });
      return () => send(sent, live, cluster, options);
    },
    recover() {
      const task = new RequestTask(record, cluster, options);
      return task.finish(
        record.upid === null
          ? task.unconfirmed(taskRunnerMessages.aggregatorStopped())
          : { state: 'accepted', upid: record.upid, isAdopted: false },
      );
    },
  };
}

async function send(
  record: ApprovalRequestRecord,
  live: LiveGuest,
  cluster: IntentCluster,
  options: RequestTaskOptions,
): ReturnType<Send> {
  const action = actionOf(record);
  const task = new RequestTask(record, cluster, options);
  let dispatch: Dispatch;
  try {
    dispatch = await task.dispatch(() => action.send(record, live, cluster));
  } catch (error) {
    if (error instanceof RequestTakenOverError)
      return { record: await options.requests.find(record.id), finished: Promise.resolve() };
    throw error;
  }
  if (dispatch.state === 'refused') {
    const reason = dispatch.failure.message;
    await task.revertToApproved(
      `${approvalRequestMessages.rejectedByProxmox({ error: reason })} ${action.notPerformedText}`,
    );
    throw new ChangeRejectedError(
      502,
      'proxmox_error',
      approvalRequestMessages.executionFailed({
        action: action.label,
        guest: guestLabel(record),
        cluster: record.cluster,
        error: reason,
      }),
    );
  }
  return { record: task.record, finished: task.finish(dispatch) };
}
