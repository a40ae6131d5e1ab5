import * as vscode from 'vscode';
import { systemClock } from '../../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import type { ApprovalRequest, ConfirmedTarget } from '../../../contract/intent/approvalRequest.ts';
import type { RequestReference } from '../../../ui/approvals/approvalRequestRows.ts';
import {
  approvalBlocker,
  approveConfirmation,
  executeConfirmation,
} from '../../../ui/approvals/requestConfirmations.ts';
import { requestPageKey } from '../../../ui/approvals/requestPage.ts';
import { requestResultText } from '../../../ui/changes/approvalRequestStates.ts';
import { actionMessagesOf } from '../../../ui/changes/requestActions.ts';
import { requestGuestLabel, withClusterDisplayName } from '../../../ui/changes/requestGuestLabel.ts';
import { taskOfRequest } from '../../../ui/changes/taskLogText.ts';
import type { ChangeViews } from '../../changes/changeViews.ts';
import { showError, showInfo, showWarning } from '../../dialogs.ts';
import { extensionMessages } from '../../extensionMessages.ts';
import { requestConfirmation } from '../../intent/typedConfirmation.ts';
import { watchWithProgress } from '../../intent/watchWithProgress.ts';
import type { PageManager } from '../../webviews/pageManager.ts';
import { UserFacingError } from '../commandRegistry.ts';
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
export async function openRequest(views: ChangeViews, pages: PageManager, argument: unknown): Promise<void> {
  const reference = await chooseRequestReference(views, argument, null);
  if (reference !== undefined) await pages.open('proxbox.deletion', requestPageKey(reference));
}

/** Opens a diff between the guest at the time of the request and the guest now. */
export async function compareRequest(views: ChangeViews, argument: unknown): Promise<void> {
  const reference = await chooseRequestReference(views, argument, null);
  if (reference !== undefined) await views.comparisons.open(reference);
}

/** Approves another user's request after the VMID is typed as confirmation. */
export async function approveRequest(
  views: ChangeViews,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const chosen = await selectVerifiedRequest(views, argument, selection, 'approve');
  if (chosen === undefined) return;
  if (
    !(await requestConfirmation(approveConfirmation(chosen.request, serverTimeMs(views, chosen.reference))))
  )
    return;
  await sendDecision(views, chosen, (intent) =>
    intent.approveRequest(chosen.request.id, targetOf(chosen.request)),
  );
  void showInfo(
    actionMessagesOf(chosen.request).approvedNotification({ guest: requestGuestLabel(chosen.request) }),
  );
}

/** Executes an approved request after the guest's name is typed as confirmation, and shows its progress and result. */
export async function executeRequest(
  views: ChangeViews,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const chosen = await selectVerifiedRequest(views, argument, selection, 'execute');
  if (
    chosen === undefined ||
    !(await requestConfirmation(executeConfirmation(chosen.request, serverTimeMs(views, chosen.reference))))
  )
    return;
  const { request, reference } = chosen;
  await sendDecision(views, chosen, (intent) => intent.executeRequest(request.id, targetOf(request)));
  const execution = watchExecution(views, reference);
  const watchResult = await watchWithProgress(
    actionMessagesOf(request).progress({ guest: requestGuestLabel(request) }),
    {
      label: requestGuestLabel(request),
      ended: execution.ended,
      task: () => {
        const latestRequest = views.poller.request(reference.connectionId, reference.requestId);
        return latestRequest === undefined ? null : taskOfRequest(reference.connectionId, latestRequest);
      },
      progress: {
        read: () => ({ message: views.poller.snapshot(reference.connectionId)?.failure ?? '', percent: 0 }),
        onDidChange: views.poller.onDidChange,
      },
    },
  );
  execution.dispose();
  // The result is still unknown. The view and the page continue to show the request.
  if (watchResult === 'stopped') return;
  const finalRequest = views.poller.request(reference.connectionId, reference.requestId);
  const isConnected = views.services.registry.active.has(reference.connectionId);
  if (isConnected && finalRequest?.state === 'approved') {
    const reason =
      finalRequest.error ?? finalRequest.history.at(-1)?.note ?? actionMessagesOf(request).notExecuted();
    void showWarning(approvalCommandMessages.notExecuted({ guest: requestGuestLabel(request), reason }));
    return;
  }
  if (finalRequest === undefined || finalRequest.state === 'executing' || finalRequest.state === 'approved') {
    void showWarning(approvalCommandMessages.resultUnknown({ guest: requestGuestLabel(request) }));
    return;
  }
  const task = taskOfRequest(reference.connectionId, finalRequest);
  const hasSucceeded = finalRequest.state === 'succeeded';
  const show = !hasSucceeded
    ? showError
    : finalRequest.outcome === 'done_with_warnings'
      ? showWarning
      : showInfo;
  // Not awaited: the notification can stay open long after the command has finished.
  void show(
    requestResultText(withClusterDisplayName(views.services.model, reference.connectionId, finalRequest)),
    ...(task === null ? [] : [extensionMessages.openTaskLog()]),
  ).then((choice) =>
    choice === undefined ? undefined : vscode.commands.executeCommand('proxbox.intent.openTaskLog', task),
  );
}

/** Waits until the request is no longer executing. Keeps waiting while the aggregator is unreachable. */
function watchExecution(
  views: ChangeViews,
  { connectionId, requestId }: RequestReference,
): Disposable & { readonly ended: Promise<void> } {
  const disposables = new DisposableStore();
  let hasStarted = false;
  const ended = new Promise<void>((resolve) => {
    const check = (): void => {
      const isConnected = views.services.registry.active.has(connectionId);
      const { state, executed_at: executedAtSeconds } = views.poller.request(connectionId, requestId) ?? {};
      hasStarted ||= state === 'executing';
      // After a restart, the aggregator resumes an execution that was requested earlier.
      const isExecutionPending = state === 'approved' && (!hasStarted || executedAtSeconds !== null);
      if (isConnected && (state === 'executing' || isExecutionPending)) return;
      disposables.dispose();
      resolve();
    };
    disposables.add(views.poller.watch());
    disposables.add(views.poller.onDidChange(check));
    check();
  });
  return { ended, dispose: () => disposables.dispose() };
}

/** Returns the current time on the clock of the request's aggregator. */
function serverTimeMs(views: ChangeViews, { connectionId }: RequestReference): number {
  return systemClock.now() - views.services.model.clockOffsetMs(connectionId);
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
  views: ChangeViews,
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
  const reference = await chooseRequestReference(views, argument, decision);
  if (reference === undefined) return undefined;
  const chosen = await fetchPermittedRequest(views, reference, decision);
  // The page may be out of date, and the confirmation must apply to the guest's current state.
  const comparison = await callAggregator(views, reference, (intent) =>
    intent.compareRequest(reference.requestId),
  );
  const blocker = approvalBlocker(chosen.request, comparison);
  if (blocker !== null) throw new UserFacingError(blocker);
  return chosen;
}
