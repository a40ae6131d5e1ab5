import { plainText } from '../../base/text.ts';
import { hasPermission } from '../../contract/access/grants.ts';
import type { ActionPermission, ApprovalRequest } from '../../contract/intent/approvalRequest.ts';
import type { Me } from '../../contract/intent/identity.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { retentionViewMessages } from '../text/retentionViewMessages.ts';
import { volumeMessages } from '../text/volumeMessages.ts';
import { actionMessagesOf } from './requestActions.ts';
import { requestGuestLabel } from './requestGuestLabel.ts';
import { requestStateMessages } from './requestStateMessages.ts';
import { runStateMessages } from './runStateMessages.ts';

/** Display states and permission checks for approval requests. */

/** Returns the state of an approval request from the current user's point of view. */
export function approvalRequestState(request: ApprovalRequest): StateView {
  const messages = actionMessagesOf(request);
  switch (request.state) {
    case 'pending':
      return needsMyApproval(request)
        ? stateView(
            requestStateMessages.needsYourApproval,
            'warn',
            'inbox',
            requestStateMessages.needsYourApprovalExplanation(),
            requestStateMessages.reviewRequest(),
          )
        : stateView(
            requestStateMessages.awaitingApproval,
            'notice',
            'person',
            requestStateMessages.awaitingApprovalExplanation(),
          );
    case 'approved': {
      const approver = actorName(request.authorizer);
      return request.error === null
        ? stateView(
            requestStateMessages.approved.message({ approver }),
            'busy',
            'verified',
            messages.pendingExecution(),
            requestStateMessages.executeRequest(),
          )
        : stateView(
            requestStateMessages.approvedButBlocked.message({ approver }),
            'warn',
            'verified',
            messages.blocked(),
            requestStateMessages.seeReason(),
          );
    }
    case 'executing':
      return stateView(messages.executing, 'busy', 'sync', runStateMessages.runningExplanation());
    case 'succeeded':
      return request.outcome === 'done_with_warnings'
        ? stateView(
            messages.succeededWithWarnings,
            'warn',
            'warning',
            messages.warningsExplanation(),
            runStateMessages.seeTaskLog(),
          )
        : stateView(
            messages.succeeded,
            'off',
            'pass',
            measuredResult(request) ?? messages.succeededExplanation(),
          );
    case 'failed':
      return failedState(request);
    case 'rejected':
      return request.reject_reason === 'TTL'
        ? stateView(requestStateMessages.expired, 'off', 'history', requestStateMessages.expiredExplanation())
        : stateView(
            requestStateMessages.rejected.message({
              reason: plainText(request.reject_reason ?? requestStateMessages.noReason(), 80),
            }),
            'off',
            'circle-slash',
            requestStateMessages.rejectedExplanation(),
          );
    case 'unknown':
      return notReportedState(requestStateMessages.stateNotReported());
  }
}

/** The last step of a volume deletion says how much space it has freed. */
function measuredResult({ volumes, history }: ApprovalRequest): string | null {
  const note = volumes && history.at(-1)?.note;
  return note ? plainText(note, 300) : null;
}

function failedState(request: ApprovalRequest): StateView {
  const messages = actionMessagesOf(request);
  if (request.outcome === 'partly_done')
    return stateView(
      messages.partial,
      'fail',
      'error',
      messages.partialExplanation(),
      request.volumes === undefined ? requestStateMessages.finishInProxmox() : adviceBeforeRetry(request),
    );
  if (request.outcome === 'unknown')
    return stateView(
      runStateMessages.outcomeUnknown,
      'unknown',
      'question',
      messages.outcomeUnknown(),
      adviceBeforeRetry(request),
    );
  return stateView(
    requestStateMessages.failed,
    'fail',
    'error',
    requestStateMessages.failedExplanation(),
    requestStateMessages.compareWithLiveGuest(),
  );
}

/** Says what to check after a request has failed. */
export function adviceBeforeRetry({ action, volumes }: ApprovalRequest): string {
  if (action === 'set_retention') return retentionViewMessages.checkJob();
  return volumes === undefined ? requestStateMessages.checkGuestBeforeRetry() : volumeMessages.checkStorage();
}

/** Formats the result of a request for a notification. The server's error or warning replaces the generic explanation. */
export function requestResultText(request: ApprovalRequest): string {
  const { label, explanation } = approvalRequestState(request);
  const serverMessage = request.error ?? request.warning;
  const details = serverMessage === null ? explanation : plainText(serverMessage, 600);
  return requestStateMessages.result({ guest: requestGuestLabel(request), state: label, details });
}

/** Whether the current user may approve a pending request. Returns `false` if the server did not report it. */
export function needsMyApproval(request: ApprovalRequest): boolean {
  return request.state === 'pending' && request.allowedActions?.approve.allowed === true;
}

/**
 * Returns whether the current user may perform an action on a request; `undefined` if the server did not report it.
 * The server accepts a repeated approval or rejection as a no-op, so neither is offered.
 */
export function permissionFor(
  request: ApprovalRequest,
  action: 'approve' | 'reject' | 'execute',
): ActionPermission | undefined {
  const isRepeated =
    (action === 'approve' && request.state === 'approved') ||
    (action === 'reject' && request.state === 'rejected');
  if (!isRepeated) return request.allowedActions?.[action];
  const message =
    action === 'approve'
      ? requestStateMessages.alreadyApproved({ approver: actorName(request.authorizer) })
      : requestStateMessages.alreadyRejected();
  return { allowed: false, code: request.state, message };
}

/** Whether the user may approve their own requests in a cluster. */
export function canSelfApprove(me: Me, cluster: string): boolean {
  return me.self_approval_allowed === true && hasPermission(me, 'authorize_deletion_request', cluster);
}

/** Whether a pending request is the user's own, and they may approve it. They then approve and execute it in one step. */
export function isSelfApprovable(request: ApprovalRequest, me: Me | null | undefined): boolean {
  return needsMyApproval(request) && me?.self_approval_allowed === true && request.requested_by === me.actor;
}

/** Whether one confirmation can approve and execute a request. For volumes, both steps ask for the same name. */
export function canApproveAndExecute(request: ApprovalRequest, me: Me | null | undefined): boolean {
  return isSelfApprovable(request, me) || (needsMyApproval(request) && request.action === 'delete_volumes');
}
