import { joinSentences, plainText } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import { isExemptFromBackups } from '../../contract/model/guests/testCopy.ts';
import type { BackupAvailability } from '../../contract/model/storage/backupAvailability.ts';
import type {
  GuestBackupJob,
  GuestBackupStorage,
  GuestCoverage,
} from '../../contract/model/storage/backupCoverage.ts';
import type { BackupJob } from '../../contract/model/storage/backupStatus.ts';
import type { StateView } from '../../contract/stateView.ts';
import { backupStateMessages as messages } from './backupStateMessages.ts';
import { backupVerdictMessages } from './backupVerdictMessages.ts';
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
    ({ storage, verification, verdict, lastSuccessMs: takenMs }) =>
      (verification === 'failed' || verdict === 'damaged' || verdict === 'doubtful') &&
      (isJobTarget({ storage }, jobs) ||
        !usable.some((other) => (other.lastSuccessMs ?? 0) > (takenMs ?? 0))),
  );
  if (corrupt !== undefined)
    return {
      state: usable.length > 0 ? 'newestCorrupt' : 'corrupt',
      reason: explainDamage(corrupt),
    };
  if (usable.length > 0) return { state: 'usable', reason: explainJobStorages(storages, jobs) };
  const unchecked = storages.find(({ verdict }) => verdict === 'unknown');
  if (unchecked !== undefined) return { state: 'unknown', reason: explainVerdict(unchecked) };
  const unusable = storages.find(isUnusable);
  if (unusable !== undefined) return { state: 'unusable', reason: explainVerdict(unusable) };
  const allUnlisted = storages.filter(({ content, count }) => content !== 'listed' || count === null);
  const unlisted = allUnlisted.find((storage) => isJobTarget(storage, jobs)) ?? allUnlisted[0];
  if (unlisted !== undefined)
    return { state: unlisted.content === 'notVisible' ? 'notVisible' : 'unknown', reason: unlisted.reason };
  const ignored = storages.find(({ verdict }) => verdict !== undefined);
  const isLost = lastSuccessMs !== null && ignored?.verdict !== 'otherGuest';
  return gap ?? { state: isLost ? 'notFound' : 'none', reason: explainVerdict(ignored) };
}

function isJobTarget(
  { storage }: Pick<GuestBackupStorage, 'storage'>,
  jobs: readonly GuestBackupJob[],
): boolean {
  return jobs.some((job) => job.storage === storage && job.state !== 'disabled');
}

/** Returns why the newest backup of a job is unusable or was not checked, although the guest has another backup. */
function explainJobStorages(storages: GuestBackupStorage[], jobs: readonly GuestBackupJob[]): string | null {
  const unchecked = storages.find(
    (found) => isJobTarget(found, jobs) && (found.content !== 'listed' || found.verdict === 'unknown'),
  );
  return (
    explainVerdict(findUnusableJobStorage({ storages, jobs })) ??
    unchecked?.reason ??
    explainVerdict(unchecked)
  );
}

function isUnusable({ verdict }: GuestBackupStorage): boolean {
  return verdict === 'needsKey' || verdict === 'noData';
}

function explainDamage(damaged: GuestBackupStorage): string | null {
  const { storage, verification, count, usableCount } = damaged;
  if (verification !== 'failed') return explainVerdict(damaged);
  return joinSentences(
    messages.verificationFailed({ storage: plainText(storage, 80) }),
    usableCount === 0 && (count ?? 0) > 1 ? messages.olderDoubtful() : null,
  );
}

/** Returns a storage on which an enabled job's newest backup cannot bring the guest back, although it is intact. */
export function findUnusableJobStorage({
  storages,
  jobs,
}: Pick<GuestCoverage, 'storages'> & { readonly jobs: readonly GuestBackupJob[] }):
  | GuestBackupStorage
  | undefined {
  return storages.find((found) => isUnusable(found) && isJobTarget(found, jobs));
}

type BackupWithVerdict = Pick<GuestBackupStorage, 'storage' | 'verdict' | 'unproven'>;

/** Returns the state of a backup that does not count, or `null` if it is usable or an older server gave no verdict. */
export function backupVerdictState({ storage, verdict, unproven }: BackupWithVerdict): StateView | null {
  if (verdict === undefined || verdict === 'usable') return null;
  if (verdict === 'unknown' && unproven !== undefined) {
    const text = joinSentences(
      backupVerdictMessages.unprovenExplanation({ storage: plainText(storage, 80) }),
      unproven.canConfirm ? backupVerdictMessages.unprovenNextStep() : null,
    );
    return stateView(backupVerdictMessages.unproven, 'unknown', 'question', text);
  }
  const explanation = backupVerdictMessages[`${verdict}Explanation`]({ storage: plainText(storage, 80) });
  return verdict === 'unknown'
    ? stateView(backupVerdictMessages.unknown, 'unknown', 'question', explanation)
    : stateView(backupVerdictMessages[verdict], 'warn', 'warning', explanation);
}

/** Returns why a backup does not count, or `null`. */
export function explainVerdict(backup: BackupWithVerdict | undefined): string | null {
  return (backup && backupVerdictState(backup)?.explanation) ?? null;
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
export function guestBackupState(guest: Pick<Guest, 'backup' | 'intended'>): StateView {
  const { backup } = guest;
  if (isExemptFromBackups(guest) && hasUsableBackup(guest) === false) return exemptBackupState();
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
    case 'unusable':
      return {
        ...stateView(
          messages.unusable,
          'warn',
          'warning',
          reason ?? messages.corruptExplanation(),
          messages.unusableNextStep(),
        ),
        shortLabel: messages.unusableShort(),
      };
    case 'notFound':
      return {
        ...stateView(messages.notFound, 'warn', 'warning', messages.notFoundExplanation()),
        shortLabel: messages.notFoundShort(),
      };
    case 'none':
      if (backup.health === 'awaitingFirst')
        return stateView(
          messages.awaitingFirst,
          'notice',
          'history',
          joinSentences(explainAwaitingFirst(backup), reason),
        );
      return stateView(messages.none, 'warn', 'warning', joinSentences(messages.noneExplanation(), reason));
    default:
      return stateView(
        messages.notChecked,
        'unknown',
        'question',
        reason ?? messages.notCheckedExplanation(),
      );
  }
}

/** Returns whether an entry is a finished backup of the guest, whatever its condition. */
export function isOwnBackup({ verdict }: Pick<BackupWithVerdict, 'verdict'>): boolean {
  return verdict !== 'otherGuest' && verdict !== 'unfinished';
}

/** Returns why a guest without a backup is no problem yet. */
export function explainAwaitingFirst(backup: GuestCoverage['backup']): string {
  return backup?.isNew ? messages.newGuestExplanation() : messages.awaitingFirstExplanation();
}

/** Returns the state of a guest that is marked as needing no backup. */
export function exemptBackupState(): StateView {
  return stateView(messages.exempt, 'neutral', 'circle-slash', messages.exemptExplanation());
}
