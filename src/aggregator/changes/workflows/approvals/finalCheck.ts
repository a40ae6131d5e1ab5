import { joinSentences } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { volumeUseUnknown } from '../../../../contract/intent/approvalRequest.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { firstBlocker } from '../../checks/feasibility/findings.ts';
import { volumeUseMessages } from '../../checks/feasibility/volumeUseMessages.ts';
import { firstRefusal, type Refusal, type Rules, refuse } from '../../checks/guards/rules.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { hasQuorumForChanges } from '../../facts/cluster/membership.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { actionOf } from './actions/guardedActions.ts';
import { approvalRequestMessages as messages } from './approvalRequestMessages.ts';
import { approvedStateOf } from './approvedState.ts';
import { hasLostTag } from './guestReplacement.ts';
import { approvalFingerprint, type LiveGuest } from './guestSnapshot.ts';
import { guestUnreadable, type LiveGuests } from './liveGuests.ts';
import { requestFindings, volumeGaps } from './volumeGuard.ts';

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

interface ExecutionFacts {
  readonly record: ApprovalRequestRecord;
  readonly live: LiveGuest;
  readonly cluster: IntentCluster;
  readonly guests: LiveGuests;
}

/** Why an approval no longer covers the execution. */
export const executionRules = {
  notQuorate: ({ live, cluster }) =>
    !hasQuorumForChanges(live.quorate, cluster.api) && {
      code: 'not_quorate',
      message: messages.quorumUnconfirmed({ cluster: cluster.key }),
    },
  settingsChanged: ({ record, live }) =>
    approvedStateOf(record).fingerprint !== approvalFingerprint(live.snapshot) && changed(record),
  tagRemoved: ({ record, live }) => hasLostTag(record, live) && changed(record, messages.tagRemoved()),
  guestLocked: ({ record, live: { lock } }) =>
    lock !== null && {
      code: 'guest_locked',
      message: messages.guestLocked({ guest: guestLabel(record), cluster: record.cluster, lock }),
    },
  actionRefused: ({ record, live, cluster }) => actionOf(record).blocker(record, live, cluster),
  async sharedVolumes({ record, cluster, guests }) {
    const use = await guests.volumeUse(actionOf(record), record, cluster);
    const acceptedGaps = new Set(approvedStateOf(record).volumeGaps);
    const hasNewGap = volumeGaps(use).some((gap) => !acceptedGaps.has(gap));
    const findings = requestFindings(use, cluster);
    const message = joinSentences(
      ...findings.map((gap) => gap.message),
      volumeUseMessages.uncheckedSinceApproval(),
    );
    return firstBlocker(findings) ?? (hasNewGap && { code: volumeUseUnknown, message });
  },
  async usedSinceApproval({ record, live, cluster, guests }) {
    const activity = await guests.activitySinceApproval(record, live, cluster);
    return activity.length > 0 && changed(record, ...activity.map(({ text }) => text));
  },
} satisfies Rules<ExecutionFacts>;

function changed(record: ApprovalRequestRecord, ...details: string[]): Refusal {
  const cause = messages.changedSinceApproval({ guest: guestLabel(record), cluster: record.cluster });
  return refuse('guest_changed', joinSentences(cause, ...details), messages.reviewAndRecreate());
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
  const facts = { record, live, cluster, guests };
  const refusal = await firstRefusal(executionRules, facts).catch((error: unknown) => {
    throw error instanceof HttpFailure ? guestUnreadable(cluster, record, error) : error;
  });
  if (refusal === null) return live;
  throw new ChangeRejectedError(409, refusal.code, `${refusal.message} ${actionOf(record).notPerformedText}`);
}
