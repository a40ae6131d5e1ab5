import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import type { ApprovalRequest, ConfirmedTarget } from '../../../contract/intent/approvalRequest.ts';
import type { RequestReference } from '../../approvals/approvalRequestRows.ts';
import { comparisonTexts } from '../../approvals/requestComparison.ts';
import {
  approvalBlocker,
  approveConfirmation,
  executeConfirmation,
} from '../../approvals/requestConfirmations.ts';
import { requestPageKey } from '../../approvals/requestPage.ts';
import { requestResultText } from '../../changes/approvalRequestStates.ts';
import { actionMessagesOf } from '../../changes/requestActions.ts';
import { requestGuestLabel, withClusterDisplayName } from '../../changes/requestGuestLabel.ts';
import { taskOfRequest } from '../../changes/taskLogText.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import type { TextSource } from '../../host/textSource.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { virtualDocumentMessages } from '../virtualDocumentMessages.ts';
import { watchWithProgress } from '../watchWithProgress.ts';
import { approvalCommandMessages } from './approvalCommandMessages.ts';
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

/** Approves another user's request after the VMID is typed as confirmation. */
export async function approveRequest(
  context: FlowContext,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const chosen = await selectVerifiedRequest(context, argument, selection, 'approve');
  if (chosen === undefined) return;
  if (
    !(await context.host.confirm(
      approveConfirmation(chosen.request, serverTimeMs(context, chosen.reference)),
    ))
  )
    return;
  await sendDecision(context, chosen, (intent) =>
    intent.approveRequest(chosen.request.id, targetOf(chosen.request)),
  );
  void context.host.notify(
    'info',
    actionMessagesOf(chosen.request).approvedNotification({ guest: requestGuestLabel(chosen.request) }),
  );
}

/** Executes an approved request after the guest's name is typed as confirmation, and shows its progress and result. */
export async function executeRequest(
  context: FlowContext,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const chosen = await selectVerifiedRequest(context, argument, selection, 'execute');
  if (
    chosen === undefined ||
    !(await context.host.confirm(
      executeConfirmation(chosen.request, serverTimeMs(context, chosen.reference)),
    ))
  )
    return;
  const { request, reference } = chosen;
  await sendDecision(context, chosen, (intent) => intent.executeRequest(request.id, targetOf(request)));
  const execution = watchExecution(context, reference);
  const watchResult = await watchWithProgress(
    context,
    actionMessagesOf(request).progress({ guest: requestGuestLabel(request) }),
    {
      label: requestGuestLabel(request),
      ended: execution.ended,
      task: () => {
        const latestRequest = context.poller.request(reference.connectionId, reference.requestId);
        return latestRequest === undefined ? null : taskOfRequest(reference.connectionId, latestRequest);
      },
      progress: {
        read: () => ({ message: context.poller.snapshot(reference.connectionId)?.failure ?? '', percent: 0 }),
        onDidChange: context.poller.onDidChange,
      },
    },
  );
  execution.dispose();
  // The result is still unknown. The view and the page continue to show the request.
  if (watchResult === 'stopped') return;
  const finalRequest = context.poller.request(reference.connectionId, reference.requestId);
  const isConnected = context.server(reference.connectionId) !== undefined;
  if (isConnected && finalRequest?.state === 'approved') {
    const reason =
      finalRequest.error ?? finalRequest.history.at(-1)?.note ?? actionMessagesOf(request).notExecuted();
    void context.host.notify(
      'warning',
      approvalCommandMessages.notExecuted({ guest: requestGuestLabel(request), reason }),
    );
    return;
  }
  if (finalRequest === undefined || finalRequest.state === 'executing' || finalRequest.state === 'approved') {
    void context.host.notify(
      'warning',
      approvalCommandMessages.resultUnknown({ guest: requestGuestLabel(request) }),
    );
    return;
  }
  const task = taskOfRequest(reference.connectionId, finalRequest);
  const hasSucceeded = finalRequest.state === 'succeeded';
  const severity = !hasSucceeded
    ? 'error'
    : finalRequest.outcome === 'done_with_warnings'
      ? 'warning'
      : 'info';
  // Not awaited: the notification can stay open long after the command has finished.
  void context.host
    .notify(
      severity,
      requestResultText(withClusterDisplayName(context.model, reference.connectionId, finalRequest)),
      { openLog: task === null ? null : hostMessages.openTaskLog() },
    )
    .then((choice) =>
      choice === undefined ? undefined : context.host.runCommand('proxbox.intent.openTaskLog', task),
    );
}

/** Waits until the request is no longer executing. Keeps waiting while the aggregator is unreachable. */
function watchExecution(
  context: FlowContext,
  { connectionId, requestId }: RequestReference,
): Disposable & { readonly ended: Promise<void> } {
  const disposables = new DisposableStore();
  let hasStarted = false;
  const ended = new Promise<void>((resolve) => {
    const check = (): void => {
      const isConnected = context.server(connectionId) !== undefined;
      const { state, executed_at: executedAtSeconds } = context.poller.request(connectionId, requestId) ?? {};
      hasStarted ||= state === 'executing';
      // After a restart, the aggregator resumes an execution that was requested earlier.
      const isExecutionPending = state === 'approved' && (!hasStarted || executedAtSeconds !== null);
      if (isConnected && (state === 'executing' || isExecutionPending)) return;
      disposables.dispose();
      resolve();
    };
    disposables.add(context.poller.watch());
    disposables.add(context.poller.onDidChange(check));
    check();
  });
  return { ended, dispose: () => disposables.dispose() };
}

/** Returns the current time on the clock of the request's aggregator. */
function serverTimeMs(context: FlowContext, { connectionId }: RequestReference): number {
  return context.clock.now() - context.model.clockOffsetMs(connectionId);
}

/** Returns the target that the user saw and confirmed, so that the aggregator can detect a mismatch. */
function targetOf({ vmid, node, kind, action, snapshot, backup }: ApprovalRequest): ConfirmedTarget {
  if (node === null || kind === 'unknown' || action === 'unknown')
    throw new UserFacingError(approvalCommandMessages.targetUnknown());
  // Older aggregators support only deletions and reject unknown fields.
  return action === 'destroy'
    ? { vmid, node, kind }
    : {
        vmid,
        node,
        kind,
        action,
        ...(snapshot === null ? {} : { snapshot: snapshot.name }),
        ...(backup === undefined ? {} : { backup: backup.volume }),
      };
}

/**
 * Selects the request to approve or execute, and checks it against the live guest. A multiple selection is rejected,
 * because each request must be reviewed and confirmed individually.
 */
async function selectVerifiedRequest(
  context: FlowContext,
  argument: unknown,
  selection: unknown,
  decision: 'approve' | 'execute',
): Promise<SelectedRequest | undefined> {
  if (selectedReferences(selection).length > 1)
    throw new UserFacingError(
      decision === 'approve'
        ? approvalCommandMessages.approveOneAtATime()
        : approvalCommandMessages.executeOneAtATime(),
    );
  const reference = await chooseRequestReference(context, argument, decision);
  if (reference === undefined) return undefined;
  const chosen = await fetchPermittedRequest(context, reference, decision);
  // The page may be out of date, and the confirmation must apply to the guest's current state.
  const comparison = await callAggregator(context, reference, (intent) =>
    intent.compareRequest(reference.requestId),
  );
  const blocker = approvalBlocker(chosen.request, comparison);
  if (blocker !== null) throw new UserFacingError(blocker);
  return chosen;
}
