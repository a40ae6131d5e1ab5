import { joinSentences, plainText } from '../../base/text.ts';
import type { FleetBackups, GuestCoverage } from '../../contract/model/backupCoverage.ts';
import { backupJobState } from '../../domain/states/backupStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { guestTableMessages as messages } from './guestTableMessages.ts';

/** Summarizes each guest's backups and snapshots for the guest table. */

/** What the guest table keeps of a guest's backups and snapshots. Times are on the local clock. */
export interface BackupSummary {
  /** `none` only if every backup storage was listed and has no backup of the guest. */
  readonly backup: 'found' | 'none' | 'notVisible' | 'unknown';
  readonly lastBackupMs: number | null;
  /** Why `backup` is `notVisible` or `unknown`. */
  readonly backupReason: string | null;
  readonly jobState: GuestCoverage['state'];
  /** Whether the newest backup on a storage failed verification. */
  readonly isCorrupt: boolean;
  /** What is wrong with the guest's backups or jobs. */
  readonly warning: string | null;
  /** `null` if the snapshots are unknown. */
  readonly snapshotCount: number | null;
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
  const toLocal = (timeMs: number | null): number | null => (timeMs === null ? null : timeMs + clockOffsetMs);
  return new Map(
    guests.map((guest) => {
      const { backup, backupReason } = backupAvailability(guest, hiddenStoragesReason, problem);
      const oldest = guest.snapshots?.find(({ takenAtMs }) => takenAtMs !== null) ?? guest.snapshots?.[0];
      const backupSummary: BackupSummary = {
        backup,
        backupReason,
        lastBackupMs: backup === 'found' ? toLocal(guest.lastSuccessMs) : null,
        jobState: guest.state,
        isCorrupt: guest.storages.some(({ verification }) => verification === 'failed'),
        warning: warningOf(guest),
        snapshotCount: guest.snapshots?.length ?? null,
        oldestSnapshotName: oldest?.name ?? null,
        oldestSnapshotMs: toLocal(oldest?.takenAtMs ?? null),
        snapshotsUnknownReason: guest.detailsReason,
      };
      return [guest.vmid, backupSummary];
    }),
  );
}

function backupAvailability(
  { storages, lastSuccessMs }: GuestCoverage,
  hiddenStoragesReason: string | null,
  problem: string | null,
): Pick<BackupSummary, 'backup' | 'backupReason'> {
  const unlisted = storages.find(({ content, count }) => content !== 'listed' || count === null);
  const isEmpty = unlisted === undefined && storages.every(({ count }) => count === 0);
  // The task history can report a successful backup that has since been deleted.
  const wasDeleted =
    isEmpty &&
    hiddenStoragesReason === null &&
    storages.some((storage) => storage.lastSuccessMs === lastSuccessMs);
  if (lastSuccessMs !== null && !wasDeleted) return { backup: 'found', backupReason: null };
  if (storages.some(({ count }) => (count ?? 0) > 0)) return { backup: 'found', backupReason: null };
  if (unlisted !== undefined)
    return {
      backup: unlisted.content === 'notVisible' ? 'notVisible' : 'unknown',
      backupReason: unlisted.reason ?? messages.backupsUnknownExplanation(),
    };
  if (hiddenStoragesReason !== null) return { backup: 'notVisible', backupReason: hiddenStoragesReason };
  return { backup: problem === null ? 'none' : 'unknown', backupReason: problem };
}

function warningOf({ state, reason, storages }: GuestCoverage): string | null {
  const corrupt = storages.find(({ verification }) => verification === 'failed');
  const warning = joinSentences(
    state === 'failed' || state === 'stalled' || state === 'missed' || state === 'missing'
      ? backupJobState({ state, reason: reason === null ? null : plainText(reason) }).explanation
      : null,
    state === 'tooOld' ? messages.backupTooOld() : null,
    state === 'noJob' ? messages.noJobExplanation() : null,
    corrupt === undefined ? null : messages.verificationFailed({ storage: nameText(corrupt.storage) }),
  );
  return warning === '' ? null : warning;
}
