import { joinSentences } from '../../../../base/text.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { parseStoredStrings } from '../../../store/database/storedStrings.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { RunInterruptedError } from '../../execution/runErrors.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { type IntentActor, internalActor } from '../../facts/intentActor.ts';
import { overwriteMessages } from './actions/overwriteMessages.ts';
import { approvedStateOf } from './approvedState.ts';
import { ClaimedRequest, RequestTakenOverError, type RequestTaskOptions } from './claimedRequest.ts';
import type { Send } from './subjectExecution.ts';

/** Holds a claimed request while its precaution runs. The request's own call follows only a success. */
export class PrecautionTask extends ClaimedRequest<ApprovalRequestRecord> {
  readonly #options: RequestTaskOptions;

  constructor(record: ApprovalRequestRecord, cluster: IntentCluster, options: RequestTaskOptions) {
    super(record, cluster, options);
    this.#options = options;
  }

  /**
   * Resolves once the request has its result, or is `approved` again.
   *
   * @param prepareCall makes the final check.
   */
  async run(
    step: OperationStep,
    prepareCall: (record: ApprovalRequestRecord) => Promise<Send>,
  ): Promise<void> {
    let send: Send;
    try {
      await this.#take(step);
      send = await prepareCall(this.record);
    } catch (error) {
      if (error instanceof RunInterruptedError) return this.releaseLease();
      if (error instanceof RequestTakenOverError) return;
      if (!(error instanceof ChangeRejectedError)) throw error;
      // The final check stores the new node of a guest that has moved.
      await this.reload();
      return this.revertToApproved(error.detail);
    }
    try {
      await (await send()).finished;
    } catch (error) {
      // The request has the reason.
      if (!(error instanceof ChangeRejectedError)) throw error;
    }
  }

  async #take(step: OperationStep): Promise<void> {
    const { requests, taskRunner } = this.#options;
    const { id, executed_at_ms: requestedAtMs } = this.record;
    // An execution that resumes after a restart finds its run again, and a new attempt gets a new one.
    const runUuid = `request-${id}-${requestedAtMs}`;
    await requests.precautions.start(step, this.context.cluster, this.#requester(), runUuid);
    for (;;) {
      const result = await requests.precautions.findResult(runUuid);
      if (result?.status === 'succeeded') return;
      if (result !== undefined) {
        const cause =
          step.operation === 'backup' ? overwriteMessages.backupFailed : overwriteMessages.testFailed;
        throw new ChangeRejectedError(
          409,
          'precaution_failed',
          joinSentences(cause(), overwriteMessages.notOverwritten(), result.message),
        );
      }
      await taskRunner.pause(this.context);
    }
  }

  /** The approval is the authority for the step, and for the removal of a test copy if the request has named that. */
  #requester(): IntentActor {
    const { requested_by: name, key_issuers_json: issuers, authorizer } = this.record;
    const { credential, precaution } = approvedStateOf(this.record);
    if (authorizer === null || precaution !== 'test_restore') return this.#actor(name, issuers);
    const approver = this.#actor(authorizer, this.record.approver_issuers_json, {
      keyFingerprint: credential,
    });
    return this.#actor(name, issuers, { approver });
  }

  #actor(name: string, issuers: string | null, fields: Partial<IntentActor> = {}): IntentActor {
    const { id, cluster } = this.record;
    const actor: IntentActor = internalActor(name, `request/${id}`, cluster, {
      keyIssuers: parseStoredStrings(issuers),
      refresh: async () => ((await this.#hasAuthority()) ? actor : null),
      ...fields,
    });
    return actor;
  }

  async #hasAuthority(): Promise<boolean> {
    try {
      await this.#options.requireAuthority();
      return true;
    } catch (error) {
      if (error instanceof ChangeRejectedError) return false;
      throw error;
    }
  }
}
