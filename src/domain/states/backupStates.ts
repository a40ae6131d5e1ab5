import { joinSentences, plainText } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { BackupAvailability } from '../../contract/model/storage/backupAvailability.ts';
import type { GuestBackupJob, GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { BackupJob } from '../../contract/model/storage/backupStatus.ts';
import type { StateView } from '../../contract/stateView.ts';
import { backupStateMessages as messages } from './backupStateMessages.ts';
import { stateView } from './states.ts';

/** Returns the state of a backup job. For a failed job, `reason` is the error. */
export function backupJobState({
  state,
  reason,
  guestCount,
}: Pick<BackupJob, 'state' | 'reason'> & Partial<Pick<BackupJob, 'guestCount'>>): StateView {
  const detail = reason === null ? null : plainText(reason, 300);
  switch (state) {
    case 'ok':
      return stateView(messages.ok, 'neutral', 'pass', messages.okExplanation());
    case 'running':
      return stateView(messages.running, 'neutral', 'sync', messages.runningExplanation());
    case 'notRun':
      return guestCount === 0
        ? stateView(messages.noGuests, 'off', 'dash', messages.noGuestsExplanation())
        : stateView(messages.notRun, 'off', 'history', messages.notRunExplanation());
    case 'disabled':
      return stateView(messages.disabled, 'off', 'dash', messages.disabledExplanation());
    case 'failed': {
      const explanation =
        detail === null ? messages.failedExplanation() : messages.failedWithError({ error: detail });
      return stateView(messages.failed, 'warn', 'warning', explanation);
    }
    case 'stalled':
      return stateView(messages.stalled, 'warn', 'warning', messages.stalledExplanation());
    case 'missed':
      return stateView(messages.missed, 'warn', 'warning', detail ?? messages.missedExplanation());
    case 'missing':
      return stateView(messages.missing, 'warn', 'warning', messages.missingExplanation());
    case 'unknown':
      return stateView(messages.unknown, 'unknown', 'question', detail ?? messages.unknownExplanation());
  }
}

/**
 * Decides whether a guest has a usable backup. Only the content of a storage proves that, never a task's result.
 *
 * @param gap the result if nothing is found although `storages` may be incomplete; `null` if it is complete.
 */
export function evaluateBackups(
  {
    storages,
    lastSuccessMs,
    jobs,
  }: Pick<GuestCoverage, 'storages' | 'lastSuccessMs'> & { readonly jobs: readonly GuestBackupJob[] },
  gap: BackupAvailability | null,
): BackupAvailability {
  const usable = storages.filter(
    ({ usableCount, count, verification }) =>
      (usableCount ?? (verification === 'failed' ? 0 : count) ?? 0) > 0,
  );
  // A newer backup elsewhere supersedes a corrupt one, unless a job still relies on that storage.
  const corrupt = storages.find(
    ({ storage, verification, lastSuccessMs: takenMs }) =>
      verification === 'failed' &&
      (jobs.some((job) => job.storage === storage && job.state !== 'disabled') ||
        !usable.some((other) => (other.lastSuccessMs ?? 0) > (takenMs ?? 0))),
  );
  if (corrupt !== undefined)
    return {
      state: usable.length > 0 ? 'newestCorrupt' : 'corrupt',
      reason: messages.verificationFailed({ storage: plainText(corrupt.storage, 80) }),
    };
  if (usable.length > 0) return { state: 'usable', reason: null };
  const unlisted = storages.find(({ content, count }) => content !== 'listed' || count === null);
  if (unlisted !== undefined)
    return { state: unlisted.content === 'notVisible' ? 'notVisible' : 'unknown', reason: unlisted.reason };
  return gap ?? { state: lastSuccessMs === null ? 'none' : 'notFound', reason: null };
}

/** Returns whether a guest has a backup that can be restored, or `null` if that was not checked. */
export function hasUsableBackup({ backup }: Pick<Guest, 'backup'>): boolean | null {
  if (backup === undefined || backup.state === 'unknown' || backup.state === 'notVisible') return null;
  return backup.state === 'usable' || backup.state === 'newestCorrupt';
}

/** Whether a guest's newest backup failed verification. */
export function hasCorruptBackup({ backup }: Pick<Guest, 'backup'>): boolean {
  return backup?.state === 'corrupt' || backup?.state === 'newestCorrupt';
}

/** Returns the state of a guest's backups. */
export function guestBackupState({ backup }: Pick<Guest, 'backup'>): StateView {
  const reason = backup?.reason == null ? null : plainText(backup.reason, 300);
  switch (backup?.state) {
    case 'usable':
      return stateView(messages.usable, 'neutral', 'pass', messages.usableExplanation());
    case 'newestCorrupt':
    case 'corrupt':
      return stateView(
        messages[backup.state],
        'warn',
        'warning',
        joinSentences(reason, messages[`${backup.state}Explanation`]()),
        messages.corruptNextStep(),
      );
    case 'notFound':
      return {
        ...stateView(messages.notFound, 'warn', 'warning', messages.notFoundExplanation()),
        shortLabel: messages.notFoundShort(),
      };
    case 'none':
      return stateView(messages.none, 'warn', 'warning', messages.noneExplanation());
    default:
      return stateView(
        messages.notChecked,
        'unknown',
        'question',
        reason ?? messages.notCheckedExplanation(),
      );
  }
}
