import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import type { ApprovalRequest, RequestConfirmation } from '../../../contract/intent/approvalRequest.ts';
import { hasNamedSubject, namedConfirmation } from '../../../contract/intent/requestSubjects.ts';
import type { RiskKind } from '../../../contract/operate/risks.ts';
import type { RequestReference } from '../../approvals/approvalRequestRows.ts';
import { requestResultText } from '../../changes/approvalRequestStates.ts';
import { actionMessagesOf } from '../../changes/requestActions.ts';
import { requestGuestLabel, withClusterDisplayName } from '../../changes/requestGuestLabel.ts';
import { taskOfRequest } from '../../changes/taskLogText.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { watchWithProgress } from '../watchWithProgress.ts';
import { approvalCommandMessages } from './approvalCommandMessages.ts';
import { type SelectedRequest, sendDecision } from './selectRequest.ts';

/** Executes a request that the user has confirmed. If it is still pending, approves it first, with the shown risks. */
export function startExecution(
  context: FlowContext,
  chosen: SelectedRequest,
  risks: readonly RiskKind[] = [],
): Promise<void> {
  const { id, state } = chosen.request;
  const target = targetOf(chosen.request);
  return sendDecision(context, chosen, async (intent) => {
    if (state === 'pending') await intent.approveRequest(id, approvalOf(chosen.request, risks));
    await intent.executeRequest(id, target);
  });
}

/** Shows the progress and the result of an execution. */
export async function trackExecution(
  context: FlowContext,
  { request, reference }: SelectedRequest,
): Promise<void> {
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
  // The page of the storage lists its volumes again.
  if (hasNamedSubject(request.action)) context.runFinished.fire();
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
    : finalRequest.outcome === 'done_with_warnings' || finalRequest.warning !== null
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
export function watchExecution(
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

/** Returns the body of an approval. Only a request for a guest has risks. */
export function approvalOf(request: ApprovalRequest, risks: readonly RiskKind[]): RequestConfirmation {
  const target = targetOf(request);
  return 'vmid' in target && risks.length > 0 ? { ...target, accept_risks: [...risks] } : target;
}

/** Returns the target that the user saw and confirmed, so that the aggregator can detect a mismatch. */
export function targetOf({
  vmid,
  node,
  kind,
  action,
  snapshot,
  backup,
  name,
}: ApprovalRequest): RequestConfirmation {
  if (hasNamedSubject(action)) return namedConfirmation(action, name ?? '');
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
