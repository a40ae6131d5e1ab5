import type { RequestComparison } from '../../../contract/intent/approvalRequest.ts';
import { hasNamedSubject } from '../../../contract/intent/requestSubjects.ts';
import { risksIn } from '../../../contract/operate/risks.ts';
import type { RequestReference } from '../../approvals/approvalRequestRows.ts';
import { comparisonTexts } from '../../approvals/requestComparison.ts';
import { approvalBlocker } from '../../approvals/requestConfirmations.ts';
import { requestPageKey } from '../../approvals/requestPage.ts';
import { approveReview, executeStoredReview } from '../../approvals/requestReview.ts';
import { actionMessagesOf } from '../../changes/requestActions.ts';
import { requestGuestLabel } from '../../changes/requestGuestLabel.ts';
import type { TextSource } from '../../host/textSource.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { virtualDocumentMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { approvalCommandMessages } from './approvalCommandMessages.ts';
import { offerTestCleanup } from './deleteTestCopies.ts';
import { approvalOf, startExecution, trackExecution } from './requestExecution.ts';
import {
  callAggregator,
  chooseRequestReference,
  fetchPermittedRequest,
  type SelectedRequest,
  selectedReferences,
  sendDecision,
} from './selectRequest.ts';

/** Commands that open, compare, approve and execute approval requests. */

/** Opens the page of a request. */
export async function openRequest(context: FlowContext, argument: unknown): Promise<void> {
  const reference = await chooseRequestReference(context, argument, null);
  if (reference !== undefined) await context.host.openPage('proxbox.deletion', requestPageKey(reference));
}

/** Opens a diff between the guest at the time of the request and the guest now. */
export async function compareRequest(context: FlowContext, argument: unknown): Promise<void> {
  const reference = await chooseRequestReference(context, argument, null);
  if (reference === undefined) return;
  const { requestId } = reference;
  const [request, comparison] = await callAggregator(context, reference, (intent) =>
    Promise.all([intent.approvalRequest(requestId), intent.compareRequest(requestId)]),
  );
  if (hasNamedSubject(request.action)) return openRequest(context, reference);
  const texts = comparisonTexts(request, comparison);
  const side = (name: 'requested' | 'current'): TextSource => ({
    kind: 'text',
    name: `${request.vmid} ${name}.conf`,
    content: texts[name],
  });
  await context.host.compareText(
    side('requested'),
    side('current'),
    virtualDocumentMessages.requestComparisonTitle({ id: requestId }),
  );
}

/** Approves another user's request after its subject's name is typed as confirmation. */
export async function approveRequest(
  context: FlowContext,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const chosen = await selectVerifiedRequest(context, argument, selection, 'approve');
  if (chosen === undefined) return;
  if (
    !(await context.host.confirm(
      approveReview(chosen.request, chosen.comparison, serverTimeMs(context, chosen.reference)),
    ))
  )
    return;
  await sendDecision(context, chosen, (intent) =>
    intent.approveRequest(
      chosen.request.id,
      approvalOf(chosen.request, risksIn(chosen.comparison.ranked_findings)),
    ),
  );
  void context.host.notify(
    'info',
    actionMessagesOf(chosen.request).approvedNotification({ guest: requestGuestLabel(chosen.request) }),
  );
}

/**
 * Executes a request after the guest's name is typed as confirmation, and shows its progress and result. The
 * same confirmation approves a pending request, where `canApproveAndExecute` allows that.
 */
export async function executeRequest(
  context: FlowContext,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const chosen = await selectVerifiedRequest(context, argument, selection, 'execute');
  if (chosen === undefined) return;
  const { request, reference, comparison } = chosen;
  const nowMs = serverTimeMs(context, reference);
  if (!(await context.host.confirm(executeStoredReview(request, comparison, nowMs)))) return;
  await startExecution(context, chosen, risksIn(comparison.ranked_findings));
  await trackExecution(context, chosen);
}

/** Returns the current time on the clock of the request's aggregator. */
function serverTimeMs(context: FlowContext, { connectionId }: RequestReference): number {
  return context.clock.now() - context.model.clockOffsetMs(connectionId);
}

/**
 * Selects the request to approve or execute, and checks it against the live guest. A multiple selection is rejected,
 * because each request must be reviewed and confirmed individually. Only the copies of a test run can be handled together.
 */
async function selectVerifiedRequest(
  context: FlowContext,
  argument: unknown,
  selection: unknown,
  decision: 'approve' | 'execute',
): Promise<(SelectedRequest & { readonly comparison: RequestComparison }) | undefined> {
  if (selectedReferences(selection).length > 1)
    throw new UserFacingError(
      decision === 'approve'
        ? approvalCommandMessages.approveOneAtATime()
        : approvalCommandMessages.executeOneAtATime(),
    );
  const reference = await chooseRequestReference(context, argument, decision);
  if (reference === undefined) return undefined;
  const chosen = await fetchPermittedRequest(context, reference, decision);
  if (chosen === undefined || (await offerTestCleanup(context, chosen))) return undefined;
  // The page may be out of date, and the confirmation must apply to the guest's current state.
  const comparison = await callAggregator(context, reference, (intent) =>
    intent.compareRequest(reference.requestId),
  );
  const blocker = approvalBlocker(chosen.request, comparison);
  if (blocker !== null) throw new UserFacingError(blocker);
  return { ...chosen, comparison };
}
