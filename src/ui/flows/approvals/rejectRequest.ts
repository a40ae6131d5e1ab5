import { isRejectReason } from '../../../contract/intent/approvalRequest.ts';
import { rejectionPrompt, rejectionReport } from '../../approvals/rejection.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { approvalCommandMessages } from './approvalCommandMessages.ts';
import {
  chooseRequestReference,
  fetchPermittedRequest,
  selectedReferences,
  sendDecision,
} from './selectRequest.ts';

/** Rejects the selected approval requests with a reason that their requesters can see. */
export async function rejectRequest(
  context: FlowContext,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const selected = selectedReferences(selection);
  const singleReference =
    selected.length > 1 ? null : await chooseRequestReference(context, argument, 'reject');
  if (singleReference === undefined) return;
  const references = singleReference === null ? selected : [singleReference];
  // Check all permissions before prompting, because the reason applies to the whole selection.
  const chosen = await Promise.all(
    references.map((reference) => fetchPermittedRequest(context, reference, 'reject')),
  );
  if (!chosen.every((selected) => selected !== undefined)) return;
  const reason = await context.host.input({
    ...rejectionPrompt(chosen.map(({ request }) => request)),
    validateInput: (text) => (isRejectReason(text) ? null : approvalCommandMessages.rejectReasonLength()),
  });
  if (reason === undefined) return;
  const failures: string[] = [];
  for (const selectedRequest of chosen)
    try {
      await sendDecision(context, selectedRequest, (intent) =>
        intent.rejectRequest(selectedRequest.request.id, reason.trim()),
      );
    } catch (error) {
      if (!(error instanceof UserFacingError)) throw error;
      failures.push(error.message);
    }
  const report = rejectionReport(chosen.length, failures);
  if (failures.length > 0) throw new UserFacingError(report);
  if (chosen.length > 1) void context.host.notify('info', report);
}
