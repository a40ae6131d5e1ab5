import { internJson } from '../../base/interner.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { BackupAvailability } from '../../contract/model/storage/backupAvailability.ts';
import type { FleetBackups, GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import { backupJobState, evaluateBackups } from '../../domain/states/backupStates.ts';
import { guestTableMessages as messages } from './guestTableMessages.ts';

/** Summarizes each guest's backups and snapshots for the guest table. */

/** What the guest table keeps of a guest's backups and snapshots. Times are on the local clock. */
export interface BackupSummary {
  /** Applies only if the guest's record has no result, as with an older server. */
  readonly backup: BackupAvailability;
  /** The time of the last successful backup, which may no longer exist. */
  readonly lastBackupMs: number | null;
  readonly jobState: GuestCoverage['state'];

  /** What is wrong with the guest's jobs. */
  readonly warning: string | null;
  /** `null` if the snapshots are unknown. */
  readonly snapshotNames: readonly string[] | null;
  readonly oldestSnapshotName: string | null;
  readonly oldestSnapshotMs: number | null;
  /** Why the snapshots are unknown. */
  readonly snapshotsUnknownReason: string | null;
}

/**
 * Summarizes the response for one cluster, by VMID.
 *
 * @param hiddenStoragesReason why the token may not see every storage; `null` if it does.
 * @param clockOffsetMs converts the server's times to the local clock.
 */
export function toBackupSummaries(
  { clusters, guests }: FleetBackups,
  hiddenStoragesReason: string | null,
  clockOffsetMs: number,
): ReadonlyMap<number, BackupSummary> {
  // If no guest has storage entries, either there are no backups or the server has not listed them. The cluster's
  // `unknown` list distinguishes the two.
  const [problem = null] = guests.some(({ storages }) => storages.length > 0)
    ? []
    : (clusters[0]?.unknown ?? [messages.backupsUnknownExplanation()]);
  const reason = hiddenStoragesReason ?? problem;
  const gap: BackupAvailability | null =
    reason === null ? null : { state: hiddenStoragesReason === null ? 'unknown' : 'notVisible', reason };
  const toLocal = (timeMs: number | null): number | null => (timeMs === null ? null : timeMs + clockOffsetMs);
  return new Map(
    guests.map((guest) => {
      const oldest = guest.snapshots?.find(({ takenAtMs }) => takenAtMs !== null) ?? guest.snapshots?.[0];
      const backupSummary: BackupSummary = {
        backup: internJson(guest.backup ?? evaluateBackups(guest, gap)),
        lastBackupMs: toLocal(guest.lastSuccessMs),
        jobState: guest.state,

        warning: warningOf(guest),
        snapshotNames: guest.snapshots && internJson(guest.snapshots.map(({ name }) => name)),
        oldestSnapshotName: oldest?.name ?? null,
        oldestSnapshotMs: toLocal(oldest?.takenAtMs ?? null),
        snapshotsUnknownReason: guest.detailsReason,
      };
      return [guest.vmid, backupSummary];
    }),
  );
}

/** Whether a guest's backup job has failed or is overdue. Its tasks show that even if its backups cannot be listed. */
export function hasJobProblem({ jobState, warning }: BackupSummary): boolean {
  return warning !== null && jobState !== 'noJob';
}

interface BackupSources {
  readonly guest: Guest;
  readonly backupSummary: BackupSummary | undefined;
}

/** Returns whether a row's guest has a usable backup. */
export function backupOf({ guest, backupSummary }: BackupSources): Pick<Guest, 'backup'> {
  return guest.backup === undefined ? (backupSummary ?? guest) : guest;
}

/** Returns the time of the last backup of a row's guest, or `null` if the backup is known to be gone. */
export function lastBackupMsOf(row: BackupSources): number | null {
  const state = backupOf(row).backup?.state;
  return state === 'none' || state === 'notFound' ? null : (row.backupSummary?.lastBackupMs ?? null);
}

function warningOf({ state, reason }: GuestCoverage): string | null {
  const warning = joinSentences(
    state === 'failed' || state === 'stalled' || state === 'missed' || state === 'missing'
      ? backupJobState({ state, reason: reason === null ? null : plainText(reason) }).explanation
      : null,
    state === 'tooOld' ? messages.backupTooOld() : null,
    state === 'noJob' ? messages.noJobExplanation() : null,
  );
  return warning === '' ? null : warning;
}
