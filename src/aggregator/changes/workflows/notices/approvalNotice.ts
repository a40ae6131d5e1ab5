import { joinSentences } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { isReplicaAction } from '../../../../contract/intent/replicaActions.ts';
import { hasNamedSubject } from '../../../../contract/intent/requestSubjects.ts';
import { actorName } from '../../../../domain/text/actorName.ts';
import type { Notice } from '../../../alarms/notifications/noticeKinds.ts';
import { formatTimestamp } from '../../../alarms/notifications/notificationText.ts';
import { notificationTextMessages as messages } from '../../../alarms/notifications/notificationTextMessages.ts';
import type { ApprovalRequestRow, RequestHistoryRow } from '../../../store/database/schema.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';

/** The notices about a request that waits for a second person, and about what became of it. */

/** The fields of an approval request that its notification shows. */
export type PendingApprovalRequest = Pick<
  AnyRequestRecord,
  | 'id'
  | 'action'
  | 'cluster'
  | 'vmid'
  | 'kind'
  | 'name'
  | 'requested_by'
  | 'reason'
  | 'created_at_ms'
  | 'expires_at_ms'
>;

/**
 * Returns the notice for a pending request. It lasts until the request has been rejected as expired, which needs the
 * cluster's clock too, so a wrong clock does not announce the request as resolved.
 */
export function approvalNotice(request: PendingApprovalRequest): Notice {
  const { id, vmid, name, reason } = request;
  const guest = guestLabel({ vmid, name, kind: request.kind === 'lxc' ? 'lxc' : 'qemu' });
  return {
    id: `approvalWaiting request:${id}`,
    kind: 'approvalWaiting',
    severity: 'warning',
    cluster: request.cluster,
    subject: name ?? String(vmid),
    summary: titleOf(request, 'Waiting'),
    explanation: joinSentences(
      messages.requestedBy({ actor: request.requested_by, time: formatTimestamp(request.expires_at_ms) }),
      reason === null || reason === '' ? null : messages.requestReason({ reason }),
    ),
    nextStep: messages.approvalNextStep(),
    guests: hasNamedSubject(request.action) ? [] : [{ vmid, name: name ?? String(vmid), label: guest }],
    sinceMs: request.created_at_ms,
    acknowledgement: null,
  };
}

function titleOf(
  { id, action, vmid, name, kind }: PendingApprovalRequest,
  form: 'Waiting' | 'Request',
): string {
  if (action === 'delete_volumes') return messages[`volumes${form}`]({ id, storage: name ?? '' });
  if (action === 'delete_copies') return messages[`copies${form}`]({ id });
  if (action === 'set_retention') return messages[`retention${form}`]({ id, job: name ?? '' });
  if (action === 'confirm_guest') return messages[`confirmation${form}`]({ id, vmid: name ?? '' });
  const guest = guestLabel({ vmid, name, kind: kind === 'lxc' ? 'lxc' : 'qemu' });
  return messages[`${isReplicaAction(action) ? 'replica' : action}${form}`]({ id, guest });
}

type UpdatedRequest = PendingApprovalRequest &
  Pick<
    ApprovalRequestRow,
    'state' | 'authorizer' | 'executed_by' | 'reject_reason' | 'outcome' | 'error' | 'warning'
  >;

/** Returns the notice for the step that gave a request its current state, unless it is pending or executing. */
export function decisionNotice(
  request: UpdatedRequest,
  step: Pick<RequestHistoryRow, 'actor' | 'at_ms'>,
): Notice | [] {
  const content = describeDecision(request, actorName(step.actor));
  if (content === null) return [];
  const { severity = 'info', summary, details, nextStep = '' } = content;
  return {
    ...approvalNotice(request),
    id: `approvalUpdated request:${request.id}/${request.state}`,
    kind: 'approvalUpdated',
    explanation: joinSentences(messages.requester({ actor: request.requested_by }), ...details),
    severity,
    summary,
    nextStep,
    sinceMs: step.at_ms,
  };
}

function describeDecision(
  record: UpdatedRequest,
  stepActor: string,
): (Partial<Notice> & { readonly summary: string; readonly details: readonly (string | null)[] }) | null {
  const { authorizer, reject_reason: reason } = record;
  const request = titleOf(record, 'Request');
  const execution = { request, actor: record.executed_by ?? stepActor };
  const approval = authorizer === null ? null : messages.approver({ actor: authorizer });
  switch (record.state) {
    case 'approved':
      return {
        summary: messages.requestApproved({ request, actor: authorizer ?? stepActor }),
        details: [record.error],
        nextStep: messages.executeNextStep({ time: formatTimestamp(record.expires_at_ms) }),
      };
    case 'rejected': {
      const details = [messages.guestUnchanged()];
      if (reason === 'TTL')
        return {
          summary: messages.requestExpired({ request }),
          details,
          nextStep: messages.expiredNextStep(),
        };
      const format = stepActor === record.requested_by ? messages.requestWithdrawn : messages.requestRejected;
      return {
        summary: format({ request, actor: stepActor }),
        details: [...details, reason === null ? null : messages.requestReason({ reason })],
      };
    }
    case 'succeeded':
      return {
        severity: record.warning === null ? 'info' : 'warning',
        summary: messages.requestSucceeded(execution),
        details: [approval, record.warning],
      };
    case 'failed':
      return {
        severity: 'warning',
        summary: (record.outcome === 'unknown' ? messages.requestOutcomeUnknown : messages.requestFailed)(
          execution,
        ),
        details: [approval, record.error],
        nextStep: hasNamedSubject(record.action)
          ? messages.failedVolumesNextStep()
          : messages.failedRequestNextStep(),
      };
    default:
      return null;
  }
}
