import { formatBytes, formatNameList } from '../../base/format.ts';
import { formatDayAndTime } from '../../base/formatTime.ts';
import { groupBy } from '../../base/groupBy.ts';
import { plainText } from '../../base/text.ts';
import type {
  GuestProgress,
  Originals,
  PlannedGuest,
  RecoveryFinding,
  RecoveryPlan,
  RecoveryProgress,
  RootStep,
} from '../../contract/operate/recovery.ts';
import type { Confirmation } from '../changes/applyConfirmation.ts';
import { formatGuestLabel } from '../changes/planText.ts';
import { restoreViewMessages } from '../restore/restoreViewMessages.ts';
import { recoveryViewMessages as messages } from './recoveryViewMessages.ts';

/** The texts of a recovery that the pages and the command line share. */

/** A plan reads the configuration of every backup from the target. */
export const planTimeoutMs = 10 * 60_000;

/** Names what a run of a plan would do, such as "Recover 10 Guests". */
export function runLabel({ guests }: RecoveryPlan, isDrill: boolean): string {
  const count = guests.filter(({ status }) => status === 'ready').length;
  return (isDrill ? messages.drillButton : messages.recoverButton)({ count });
}

/** Returns what prevents a run. It is no obstacle that all guests are still running or already back. */
export function obstaclesOf({ blockers, is_complete: isComplete }: RecoveryPlan): RecoveryPlan['blockers'] {
  return blockers.filter(({ code }) => !isComplete || code !== 'nothing_to_recover');
}

/**
 * Returns each finding once, with its guests in front of its message, and blocking ones first. If no guest is ready,
 * only the summary says that the originals are active.
 */
export function groupFindings({ guests }: RecoveryPlan, maxNames: number): RecoveryFinding[] {
  const isRehearsal = guests.every(({ status }) => status !== 'ready');
  const rows = guests
    .flatMap((guest) => guest.findings.map((finding) => ({ guest, finding })))
    .filter(({ finding }) => !isRehearsal || finding.code !== 'original_active');
  const rank = ({ verdict }: RecoveryFinding): number => ['blocked', 'warning', 'permitted'].indexOf(verdict);
  return [...groupBy(rows, ({ finding }) => finding.message)]
    .flatMap(([message, group]) =>
      group.slice(0, 1).map(({ finding }) => ({
        ...finding,
        message: messages.note({ guests: nameGuests(group, guests.length, maxNames), message }),
      })),
    )
    .sort((a, b) => rank(a) - rank(b));
}

/** Removes the findings that {@link statusWithDoubt} stands for. The doubt about a guest that will start remains a warning. */
export function withoutRowDoubts(plan: RecoveryPlan): RecoveryPlan {
  const guests = plan.guests.map((guest) => {
    const shown = guest.start ? undefined : guest.findings.find(({ doubt }) => doubt !== undefined);
    const needsNoAdvice = shown?.code === 'may_be_deleted' || shown?.code === 'may_run_elsewhere';
    return needsNoAdvice ? { ...guest, findings: guest.findings.filter((each) => each !== shown) } : guest;
  });
  return { ...plan, guests };
}

/** Takes the messages that several guests of a run share out of their rows, and returns each of them once. */
export function groupMessages({ guests }: RecoveryProgress): { guests: GuestProgress[]; shared: string[] } {
  const rows = guests.flatMap((guest) => guest.messages.map((message) => ({ guest, message })));
  const shared = new Map([...groupBy(rows, ({ message }) => message)].filter(([, { length }]) => length > 1));
  return {
    guests: guests.map((guest) => ({
      ...guest,
      messages: guest.messages.filter((text) => !shared.has(text)),
    })),
    shared: [...shared].map(([message, group]) =>
      messages.note({ guests: nameGuests(group, guests.length, 20), message }),
    ),
  };
}

function nameGuests(
  rows: readonly { guest: PlannedGuest | GuestProgress }[],
  count: number,
  maxNames: number,
): string {
  return rows.length === count && count > 2
    ? messages.everyGuest({ count })
    : formatNameList(
        rows.map(({ guest }) => formatGuestLabel(guest)),
        maxNames,
      );
}

/** Returns what `root` has to do before the plan is complete. */
export function rootStepsOf({ missing_rights: rights, attach }: RecoveryPlan): RootStep[] {
  return rights === undefined ? attach : [rights, ...attach];
}

/** Returns the typed confirmation that the originals are off; `null` if the server has checked them. */
export function sourceOffConfirmation({ confirmation }: RecoveryPlan): Confirmation | null {
  return (
    confirmation && {
      kind: 'typed',
      title: messages.title(),
      prompt: messages.typePhrase(confirmation),
      expected: confirmation.phrase,
      mismatchMessage: messages.phraseMismatch(),
    }
  );
}

/** Formats a guest's VMID and node on the target; `null` if it has no place. */
export function placeText({ new_vmid: vmid, node }: Pick<PlannedGuest, 'new_vmid' | 'node'>): string | null {
  return vmid === null || node === null ? null : messages.placeText({ vmid, node });
}

/** Returns a guest's status, followed by what suggests that it is not lost. */
export function statusWithDoubt({ status_text: status, findings }: PlannedGuest): string {
  const doubt = findings.find((finding) => finding.doubt !== undefined)?.doubt;
  return doubt === undefined ? status : messages.statusWithDoubt({ status, doubt: plainText(doubt, 60) });
}

/** Formats the time of a backup. */
export function takenText({ taken_at: seconds }: Pick<PlannedGuest, 'taken_at'>): string | null {
  return seconds === null ? null : formatDayAndTime(seconds * 1000);
}

/** Formats the backup that a guest of a plan needs. */
export function backupText(guest: PlannedGuest): string | null {
  return guest.is_moved ? messages.noBackupNeeded() : takenText(guest);
}

/** Lists what a plan adds to each node and storage that it uses. */
export function roomLines({ nodes, storages }: RecoveryPlan): string[] {
  return [
    ...nodes.map((room) => ({ ...room, label: messages.memoryOf({ node: room.name }) })),
    ...storages.map(({ node, ...room }) => ({
      ...room,
      label: node === null ? room.name : restoreViewMessages.storageOnNode({ storage: room.name, node }),
    })),
  ]
    .filter(({ planned_bytes: bytes }) => bytes > 0)
    .map(({ label, planned_bytes: bytes, free_bytes: free }) => {
      const planned = formatBytes(bytes);
      return free === null
        ? messages.roomUnknown({ label, planned })
        : messages.room({ label, planned, free: formatBytes(free) });
    });
}

/** Returns a line for each original, with what turning it off will change. */
export function originalLines({ originals }: Originals): string[] {
  return originals.map(({ text, actions, ...original }) => {
    const guest = formatGuestLabel(original);
    return actions.length === 0
      ? messages.original({ guest, text })
      : messages.originalWithActions({ guest, text, actions: actions.join('; ') });
  });
}

/** Returns the VMIDs of the originals that are not turned off yet. */
export function vmidsToRetire({ originals }: Originals): number[] {
  return originals.flatMap(({ vmid, actions }) => (actions.length > 0 ? vmid : []));
}

/** Whether a plan has to restore a guest again that a finished recovery brought back. That run's report is then outdated. */
export function isUndone(
  { drill, ended_at: endedAt, guests }: RecoveryProgress,
  plan: RecoveryPlan,
): boolean {
  const back = new Set(
    guests.flatMap((guest) =>
      guest.status === 'succeeded' || guest.status === 'incomplete' ? (guest.new_vmid ?? guest.vmid) : [],
    ),
  );
  return (
    !drill &&
    endedAt !== null &&
    plan.guests.some(
      ({ vmid, status, is_restored: isRestored }) => back.has(vmid) && status !== 'recovered' && !isRestored,
    )
  );
}
