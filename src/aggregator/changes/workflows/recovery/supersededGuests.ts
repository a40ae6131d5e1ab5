import { groupBy } from '../../../../base/groupBy.ts';
import { generatedIdsOf } from '../../../../pve/guestIdentity.ts';
import { blocked } from '../../checks/findings/checkResult.ts';
import { doubtLabels, guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { matchOf, savedIdentityOf } from './lostGuests.ts';
import {
  addFindings,
  doubtResult,
  type GuestDraft,
  type InspectedDraft,
  isViable,
  type PlanContext,
} from './planContext.ts';

/**
 * Keeps a plan from starting one guest under two VMIDs, as after a renumbering or an earlier recovery. Guests that
 * the source ran side by side are not affected.
 */
export function markSuperseded({ earlier, choices }: PlanContext, all: readonly GuestDraft[]): void {
  const unread = all.filter(
    ({ guest, findings, status }) =>
      guest.profile &&
      /^backup_(?:unreachable|corrupt)$/.test(findings[0]?.code ?? '') &&
      status === 'blocked',
  );
  // A failed read of the current guest's backups must not bring back an older copy in its place.
  for (const draft of all
    .filter(isViable)
    .filter(({ start, guest }) => start || (guest.doubt && guest.choices.start !== false))) {
    const later = unread.find(
      ({ guest }) =>
        guest.lastSeenMs > draft.guest.lastSeenMs &&
        ['same', 'plausible'].includes(matchOf(guest, savedIdentityOf(draft.backup))),
    );
    if (later !== undefined)
      addFindings(
        draft,
        blocked('superseded', messages.supersededByUnread({ vmid: later.guest.vmid }), 'start'),
      );
  }
  const drafts = all.filter(isViable);
  const replaced = new Set(
    earlier.flatMap(({ recovery, vmid, newVmid }) =>
      recovery.target === choices.source && newVmid !== vmid ? vmid : [],
    ),
  );
  const isCurrent = ({ guest }: InspectedDraft): boolean =>
    guest.listed !== undefined && !replaced.has(guest.vmid);
  const ran = ({ guest }: InspectedDraft): number => Number(guest.setup?.wasRunning === true);
  for (const [id, group] of groupBy(drafts, ({ backup }) => generatedIdsOf(savedIdentityOf(backup))[0])) {
    const [kept, ...others] = group.toSorted(
      (a, b) =>
        b.guest.lastSeenMs - a.guest.lastSeenMs ||
        ran(b) - ran(a) ||
        Number(isCurrent(b)) - Number(isCurrent(a)) ||
        (b.backup.listEntry.taken_at ?? 0) - (a.backup.listEntry.taken_at ?? 0),
    );
    if (id === undefined || kept === undefined) continue;
    for (const draft of others) {
      const { vmid, lastSeenMs, choices: own } = draft.guest;
      const hasCoexisted = lastSeenMs > 0 && lastSeenMs === kept.guest.lastSeenMs && !replaced.has(vmid);
      if (hasCoexisted && (ran(draft) === 1 || !draft.start)) continue;
      draft.start = false;
      if (!hasCoexisted && own.start !== false) draft.status = 'skipped';
      const params = { vmid: kept.guest.vmid };
      addFindings(
        draft,
        doubtResult('superseded', doubtLabels.superseded(params), messages.superseded(params)),
      );
    }
  }
}
