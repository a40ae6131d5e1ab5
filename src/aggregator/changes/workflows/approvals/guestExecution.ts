import { joinSentences } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { riskNotAccepted } from '../../../../contract/operate/risks.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import type { Dispatch } from '../../execution/tasks/taskJob.ts';
import { taskRunnerMessages } from '../../execution/tasks/taskRunnerMessages.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { actionOf } from './actions/guardedActions.ts';
import { overwriteMessages } from './actions/overwriteMessages.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { approvedStateOf, withReplicationJobs } from './approvedState.ts';
import { RequestTakenOverError, type RequestTaskOptions } from './claimedRequest.ts';
import { checkBeforeExecution } from './finalCheck.ts';
import type { LiveGuest } from './guestSnapshot.ts';
import type { PrecautionStep } from './precaution.ts';
import { PrecautionTask } from './precautionTask.ts';
import { readGuestJobs } from './replicaResult.ts';
import { RequestTask } from './requestTask.ts';
import type { MarkSent, Send, SubjectExecution } from './subjectExecution.ts';

/** Returns the execution of a request for a guest, which is one call. A precaution may precede an overwrite. */
export function guestExecution(
  record: ApprovalRequestRecord,
  cluster: IntentCluster,
  options: RequestTaskOptions,
): SubjectExecution {
  const { guests, precautions } = options.requests;
  const prepareCall = async (claimed: ApprovalRequestRecord, markSent: MarkSent): Promise<Send> => {
    const jobs = await readGuestJobs(cluster.api, claimed.vmid);
    const live = await checkBeforeExecution(claimed, cluster, guests);
    const sent = await markSent(claimed, {
      approved_material: withReplicationJobs(claimed, jobs),
      was_running: live.status === 'running' ? 1 : 0,
    });
    return () => send(sent, live, cluster, options);
  };
  const planPrecaution = async (): Promise<PrecautionStep | null> => {
    if (record.target?.backup === undefined || approvedStateOf(record).precaution === 'waived') return null;
    const precaution = await precautions.plan(
      record,
      await guests.requireSameGuest(record, cluster),
      cluster,
    );
    if (precaution === null || precaution.step !== null) return precaution?.step ?? null;
    const { notOverwritten, unprovenSinceApproval } = overwriteMessages;
    const message = joinSentences(precaution.finding.explanation, notOverwritten(), unprovenSinceApproval());
    throw new ChangeRejectedError(409, riskNotAccepted, message);
  };
  return {
    check: () => checkBeforeExecution(record, cluster, guests),
    async prepare(markSent) {
      const step = await planPrecaution();
      if (step === null) return prepareCall(record, markSent);
      const task = new PrecautionTask(record, cluster, options);
      return async () => ({ record, finished: task.run(step, (claimed) => prepareCall(claimed, markSent)) });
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
