import type { ChangeResult } from '../../execution/changeResult.ts';
import { unsentRecord } from '../../execution/runs/sentRecord.ts';
import type { FollowUpContext, Operation } from './operation.ts';
import { OperationJob } from './operationJob.ts';
import { sendOperationCall } from './sendOperationCall.ts';
import type { Subject } from './subject.ts';

/**
 * Sends a further call of a step, and verifies its effect. It stores no send time, and the caller checks the preconditions.
 * Rejects with `HttpFailure` if the call cannot be built.
 *
 * @param sentMs when a process that has since stopped sent the call, which is then only verified
 */
export async function runFurtherCall<Target extends Subject, Options>(
  { cluster, clock, taskRunner, stepId, isStopped, onTask }: FollowUpContext,
  guest: Target,
  operation: Operation<Target, Options>,
  options: Options,
  sentMs: number | null = null,
): Promise<ChangeResult> {
  const unsupported = () => Promise.reject(new Error('A further call cannot store a choice'));
  const call = await operation.call(guest, options, {
    api: cluster.api,
    stepId,
    reserveVmid: unsupported,
    // The step's result has its own message, so only a remark can be dropped.
    saveChoice: async ({ remark: _remark, ...choice }) =>
      Object.keys(choice).length > 0 ? unsupported() : undefined,
  });
  let record = { ...unsentRecord, sentMs, statusBefore: guest.status ?? null };
  const context = { cluster, isStopped, onTask };
  const job = new OperationJob({
    operation,
    options,
    subject: guest,
    clock,
    context,
    record: () => record,
    isRecovery: false,
  });
  if (sentMs !== null)
    return taskRunner.finish(job, { state: 'accepted', upid: null, isAdopted: false }, context);
  return taskRunner.run(job, () => sendOperationCall(cluster, call), {
    ...context,
    async onSending(sent) {
      record = { ...record, ...sent };
    },
  });
}
