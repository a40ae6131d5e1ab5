import type { ConfirmationRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { ClaimedRequest, type RequestTaskOptions } from './claimedRequest.ts';
import { confirmationMessages as messages } from './confirmations/confirmationMessages.ts';
import type { ConfirmationPlan } from './confirmations/planConfirmation.ts';
import type { SubjectExecution } from './subjectExecution.ts';

/** Returns the execution of a request to confirm a guest, which is one write to the store. */
export function confirmationExecution(
  record: ConfirmationRequestRecord,
  cluster: IntentCluster,
  options: RequestTaskOptions,
): SubjectExecution {
  const { confirmations } = options.requests;
  const check = async (): Promise<ConfirmationPlan> => {
    // Restoring the store from a backup removes the approved state.
    if (record.approved_material === null)
      throw new ChangeRejectedError(409, 'not_authorized', approvalRequestMessages.notApproved());
    return confirmations.requireUnchanged(record, cluster);
  };
  return {
    check,
    async prepare(markSent) {
      const plan = await check();
      const sent = await markSent(record, {});
      const store = () => confirmations.store(cluster, plan).then(() => true);
      return async () => ({ record: sent, finished: new LedgerUpdate(sent, cluster, options).finish(store) });
    },
    recover: () =>
      new LedgerUpdate(record, cluster, options).finish(() => confirmations.isStored(record, cluster)),
  };
}

class LedgerUpdate extends ClaimedRequest<ConfirmationRequestRecord> {
  /** @param work resolves to whether the ledger has the confirmation. */
  finish(work: () => Promise<boolean>): Promise<void> {
    return this.conclude(async () =>
      (await work())
        ? { outcome: 'done', message: null }
        : { outcome: 'refused', message: messages.interrupted() },
    );
  }
}
