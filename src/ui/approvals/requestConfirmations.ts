import { formatAge, formatNameList } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type {
  ApprovalRequest,
  RequestComparison,
  RequestPreview,
  RequestSubject,
} from '../../contract/intent/approvalRequest.ts';
import { hasNamedSubject } from '../../contract/intent/requestSubjects.ts';
import { actorName } from '../../domain/text/actorName.ts';
import type { Confirmation } from '../changes/applyConfirmation.ts';
import { actionMessagesOf, dataLossWarning, withSnapshot } from '../changes/requestActions.ts';
import { requestGuestLabel } from '../changes/requestGuestLabel.ts';
import { requestStateMessages } from '../changes/requestStateMessages.ts';
import { backupTargetLine } from '../changes/restoreImpact.ts';
import { retentionViewMessages } from '../text/retentionViewMessages.ts';
import { volumeMessages } from '../text/volumeMessages.ts';
import { approvalViewMessages } from './approvalViewMessages.ts';
import { keyIssuerNotes } from './keyIssuerNotes.ts';
import { backupCaveats, backupLine } from './requestImpact.ts';
import { requestPageMessages } from './requestPageMessages.ts';
import { excludedDiskKeys } from './requestVerdict.ts';
import { confirmationDetails, volumeBlocker } from './requestVolumes.ts';
import { testCopyMessages } from './testCopyMessages.ts';

/** Checks and confirmation prompts for approving and executing a request. */

/**
 * Returns why a request must not be approved or executed, given a fresh comparison; `null` if it can proceed.
 * This ensures that the name or VMID that the user types belongs to the guest that will be affected.
 */
export function approvalBlocker(request: ApprovalRequest, comparison: RequestComparison): string | null {
  if (hasNamedSubject(request.action)) return volumeBlocker(comparison);
  const guest = requestGuestLabel(request);
  const { liveState, changes, isSignificant, message } = comparison;
  switch (liveState) {
    case 'same':
      return null;
    case 'changed':
      return isSignificant === false
        ? null
        : approvalViewMessages.guestChanged({
            guest,
            keys: changes.map(({ key }) => plainText(key, 40)).join(', '),
          });
    case 'replaced':
      return approvalViewMessages.guestReplaced({
        guest,
        details: plainText(message ?? requestPageMessages.rejectRequest(), 300),
      });
    case 'deleted':
      return approvalViewMessages.guestDeleted({ guest });
    default:
      return approvalViewMessages.comparisonFailed({
        guest,
        reason: plainText(message ?? approvalViewMessages.noClusterResponse(), 200),
      });
  }
}

/** Returns the sentence that says who created a request and how long ago. */
export function requestedByText(
  { requested_by: requester, created_at: createdAtSeconds }: ApprovalRequest,
  serverNowMs: number,
): string {
  const user = actorName(requester);
  return createdAtSeconds === null
    ? requestPageMessages.requestedBy({ user })
    : requestPageMessages.requestedByWithAge({ user, age: formatAge(serverNowMs - createdAtSeconds * 1000) });
}

/** Returns what the user must type to confirm the subject of a request. */
function challengeOf({ action, vmid, name, volumes }: RequestSubject, step: 'approve' | 'execute') {
  if (action === 'delete_copies')
    return {
      instruction: volumeMessages.typeCount(),
      expected: String(volumes?.length),
      mismatchMessage: testCopyMessages.mismatch(),
    };
  if (action === 'set_retention')
    return {
      instruction: retentionViewMessages.typeJob(),
      expected: name ?? '',
      mismatchMessage: retentionViewMessages.jobMismatch(),
    };
  if (action === 'delete_volumes')
    return {
      instruction: volumeMessages.typeStorage(),
      expected: name ?? '',
      mismatchMessage: volumeMessages.storageMismatch(),
    };
  // The name of a confirmation is its VMID.
  const isNamedByVmid = action === 'confirm_guest';
  const expected = plainText(name ?? '', 80);
  if (step === 'execute' && expected !== '' && !isNamedByVmid)
    return {
      instruction: approvalViewMessages.typeNameToConfirm(),
      expected,
      mismatchMessage: approvalViewMessages.nameMismatch(),
    };
  return {
    instruction:
      step === 'approve'
        ? approvalViewMessages.typeVmidToApprove()
        : approvalViewMessages.typeVmidToConfirm(),
    expected: isNamedByVmid ? expected : String(vmid),
    mismatchMessage: approvalViewMessages.vmidMismatch(),
  };
}

/** Returns what an approver must know besides the effects: who asks, why, and that approving executes nothing. */
export function approvalRemarks(request: ApprovalRequest, serverNowMs: number): string[] {
  return [
    requestedByText(request, serverNowMs),
    ...keyIssuerNotes(request),
    ...(request.reason === null
      ? []
      : [approvalViewMessages.quotedReason({ reason: plainText(request.reason, 120) })]),
    actionMessagesOf(request).pendingExecution(),
  ];
}

/**
 * Returns the confirmation for approving a request. The user must type the VMID at every protection level.
 *
 * @param serverNowMs the current time on the server's clock, which the request's timestamps use
 */
export function approveConfirmation(request: ApprovalRequest, serverNowMs: number): Confirmation {
  const messages = actionMessagesOf(request);
  const { instruction, ...challenge } = challengeOf(request, 'approve');
  return {
    kind: 'typed',
    title: withSnapshot(messages.approveTitle({ guest: requestGuestLabel(request) }), request),
    prompt: [...approvalRemarks(request, serverNowMs), instruction].join(' '),
    ...challenge,
  };
}

/** Returns the confirmation for executing a request. The user must type the guest's name, or its VMID if it has no name. */
export function executeConfirmation(request: RequestSubject, serverNowMs: number): Confirmation {
  const { instruction, ...challenge } = challengeOf(request, 'execute');
  return {
    kind: 'typed',
    title: withSnapshot(actionMessagesOf(request).command({ guest: requestGuestLabel(request) }), request),
    prompt: joinSentences(dataLossWarning(request, serverNowMs), instruction),
    ...challenge,
  };
}

const maxListedSettings = 3;

/** Lists what an approver would read on the request's page, for a user who confirms without that page. */
export function lossDetails(preview: Omit<RequestPreview, 'blocker'>, serverNowMs: number): string[] {
  const { action, backup, side_effects: effects } = preview;
  if (preview.retention !== undefined) return preview.retention.notes.map((note) => plainText(note, 400));
  if (preview.confirmation !== undefined) return confirmationDetails(preview.confirmation);
  if (hasNamedSubject(action)) return (effects ?? []).map(({ message }) => plainText(message, 400));
  const excluded = excludedDiskKeys(preview) ?? [];
  const settings = (effects ?? []).filter(({ subject }) => subject === 'setting');
  // The warning of a rollback already states its data loss.
  const others = (effects ?? []).filter(
    ({ subject }) => subject !== 'setting' && (subject !== 'data' || action !== 'rollback'),
  );
  const omitted = settings.length - maxListedSettings;
  return [
    ...(backup === undefined ? [] : [backupTargetLine(backup, serverNowMs)]),
    ...(effects === null && action === 'rollback' ? [requestStateMessages.rollbackStops()] : []),
    ...(effects === null ? [requestPageMessages.sideEffectsNotReported()] : []),
    ...[...others, ...settings.slice(0, maxListedSettings)].map(({ message }) => plainText(message, 400)),
    ...(omitted > 0 ? [approvalViewMessages.moreSettings({ count: omitted })] : []),
    joinSentences(
      `${backupLine(preview.last_backup, serverNowMs)}.`,
      backupCaveats(preview.last_backup) || null,
    ),
    ...(excluded.length === 0
      ? []
      : [
          `${requestPageMessages.disksExcluded({ disks: formatNameList(excluded, 6), count: excluded.length })}.`,
        ]),
  ];
}
