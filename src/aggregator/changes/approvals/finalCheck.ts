import { joinSentences } from '../../../base/text.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import { volumeUseUnknown } from '../../../contract/intent/approvalRequest.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { ApprovalRequestRecord } from '../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../changeRejectedError.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import { volumeWarnings } from '../preflight/volumeFindings.ts';
import { volumeUseMessages } from '../preflight/volumeUseMessages.ts';
import { hasQuorumForChanges } from '../probe/membership.ts';
import type { ApprovalBlocker } from './actions/guardedAction.ts';
import { actionOf } from './actions/guardedActions.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { approvedStateOf } from './approvedState.ts';
import { hasLostTag } from './guestReplacement.ts';
import { approvalFingerprint, type LiveGuest } from './guestSnapshot.ts';
import { guestUnreadable, type LiveGuests } from './liveGuests.ts';
import { requireUnusedVolumes, volumeGaps } from './volumeGuard.ts';

/** The final check of a guest before an approved request is sent to Proxmox. */

/** Rejection reasons that are expected to clear by themselves. */
const temporaryReasons: ReadonlySet<string> = new Set([
  'cluster_unreachable',
  'not_quorate',
  'guest_locked',
  'journal_unavailable',
  volumeUseUnknown,
]);

/** Returns whether an execution may wait for this blocker. It must not wait if a user started or changed the guest. */
export function isTemporary({ reason }: ChangeRejectedError): boolean {
  return temporaryReasons.has(reason);
}

/**
 * Reads the guest right before execution. Throws a 409 when it differs from what was approved, or its state blocks
 * the action.
 */
export async function checkBeforeExecution(
  record: ApprovalRequestRecord,
  cluster: IntentCluster,
  guests: LiveGuests,
): Promise<LiveGuest> {
  const live = await guests.requireSameGuest(record, cluster);
  const action = actionOf(record);
  const notPerformed = action.notPerformedText;
  const guest = { guest: guestLabel(record), cluster: record.cluster };
  if (!hasQuorumForChanges(live.quorate, cluster.api))
    throw new ChangeRejectedError(
      409,
      'not_quorate',
      `${approvalRequestMessages.quorumUnconfirmed({ cluster: record.cluster })} ${notPerformed}`,
    );
  const changedError = (details: readonly string[]): ChangeRejectedError =>
    new ChangeRejectedError(
      409,
      'guest_changed',
      [
        approvalRequestMessages.changedSinceApproval(guest),
        ...details,
        notPerformed,
        approvalRequestMessages.reviewAndRecreate(),
      ].join(' '),
    );
  if (approvedStateOf(record).fingerprint !== approvalFingerprint(live.snapshot)) throw changedError([]);
  if (hasLostTag(record, live)) throw changedError([approvalRequestMessages.tagRemoved()]);
  if (live.lock !== null)
    throw new ChangeRejectedError(
      409,
      'guest_locked',
      [
        approvalRequestMessages.guestLocked({ ...guest, lock: live.lock }),
        notPerformed,
        approvalRequestMessages.waitForLock(),
      ].join(' '),
    );
  let blocker: ApprovalBlocker | null;
  try {
    blocker = await action.blocker(record, live, cluster);
  } catch (error) {
    throw error instanceof HttpFailure ? guestUnreadable(cluster, record, error) : error;
  }
  if (blocker !== null)
    throw new ChangeRejectedError(409, blocker.code, `${blocker.message} ${notPerformed}`);
  const use = await guests.volumeUse(action, record, cluster);
  requireUnusedVolumes(use, notPerformed);
  const acceptedGaps = new Set(approvedStateOf(record).volumeGaps);
  if (volumeGaps(use).some((gap) => !acceptedGaps.has(gap)))
    throw new ChangeRejectedError(
      409,
      volumeUseUnknown,
      joinSentences(...volumeWarnings(use), notPerformed, volumeUseMessages.uncheckedSinceApproval()),
    );
  const activity = await guests.activitySinceApproval(record, live, cluster);
  if (activity.length > 0) throw changedError(activity.map(({ text }) => text));
  return live;
}
