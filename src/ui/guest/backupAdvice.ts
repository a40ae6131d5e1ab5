import type { GuestBackups } from '../../contract/model/guests/guestFacts.ts';
import { isExemptFromBackups } from '../../contract/model/guests/testCopy.ts';
import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { alarmMessages } from '../../domain/alarms/alarmMessages.ts';
import { backupStateMessages } from '../../domain/states/backupStateMessages.ts';
import { backupJobState, guestBackupState, hasCorruptBackup } from '../../domain/states/backupStates.ts';
import { backupVerdictMessages } from '../../domain/states/backupVerdictMessages.ts';
import { nameText } from '../../domain/text/labels.ts';
import { type BackupRemedy, backupRemedies, failedBackupRemedy } from '../text/backupRemedies.ts';
import type { GuestPageInput } from './guestPageInput.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/** The cause of a guest's backup problem and the recommended fix, as shown on the guest page. */
export interface BackupAdvice extends BackupRemedy {
  readonly cause: string;
  /** Opens the log of the task that failed or hangs. */
  readonly taskLog: ActionButton | null;
}

/** Returns the advice for a guest's most urgent backup problem; `null` if none is known. */
export function backupAdvice(
  { entry, guest }: GuestPageInput,
  backups: GuestBackups | null,
): BackupAdvice | null {
  if (entry === undefined || guest === null) return null;
  const taskLogButton = (upid: string | undefined): ActionButton | null =>
    upid === undefined
      ? null
      : { label: alarmMessages.openTaskLog(), action: { kind: 'taskLog', id: entry.id, upid } };
  const stalled = entry.record.backups?.stalled.find(({ vmids }) => vmids.includes(guest.vmid));
  if (stalled !== undefined)
    return {
      cause: backupStateMessages.stalledExplanation(),
      ...backupRemedies.stalled,
      taskLog: taskLogButton(stalled.upid),
    };
  const coverage = backups?.coverage ?? null;
  const failed = entry.record.failedBackups?.find(
    ({ hasFailed, isPruneFailure, isHookFailure, guests, vmid, node }) => {
      if (!hasFailed || isPruneFailure || isHookFailure) return false;
      if (guests !== null) return guests.some((other) => other.vmid === guest.vmid);
      // A job that aborted may not have logged its guests.
      return vmid === null ? node === guest.node && coverage?.state === 'failed' : vmid === guest.vmid;
    },
  );
  if (failed !== undefined) {
    const reason = failed.guests?.find(({ vmid }) => vmid === guest.vmid)?.reason ?? failed.status;
    return {
      cause: backupJobState({ state: 'failed', reason }).explanation,
      ...failedBackupRemedy(reason),
      taskLog: taskLogButton(failed.upid),
    };
  }
  const result = coverage ?? guest;
  const cause = guestBackupState(result).explanation;
  if (hasCorruptBackup(result)) return { cause, ...backupRemedies.corrupt, taskLog: null };
  if (result.backup?.state === 'unusable' || coverage?.state === 'unusable')
    return { cause: result.backup?.reason ?? cause, ...backupRemedies.noBackup, taskLog: null };
  if (result.backup?.state === 'notFound' && coverage?.state === 'ok')
    return { cause, ...backupRemedies.noBackup, taskLog: null };
  if (entry.record.backups?.jobs?.some((job) => job.isOverrunning && job.missedVmids.includes(guest.vmid)))
    return { cause: backupStateMessages.overrun(), ...backupRemedies.overrun, taskLog: null };
  const unproven = coverage?.storages.find((found) => found.unproven?.canConfirm);
  if (result.backup?.state === 'unknown' && unproven !== undefined)
    return {
      cause: backupVerdictMessages.unprovenExplanation({ storage: nameText(unproven.storage) }),
      nextStep: backupVerdictMessages.unprovenNextStep(),
      needsBackup: false,
      taskLog: null,
    };
  if (isExemptFromBackups(result)) return null;
  const hasNoBackup =
    result.backup?.state === 'none' || (backups?.hasAllBackups === true && backups.backups?.length === 0);
  const advice = jobAdvice(coverage?.state) ?? (hasNoBackup ? missingBackupAdvice(coverage?.state) : null);
  return advice === null ? null : { ...advice, taskLog: null };
}

type Explanation = Omit<BackupAdvice, 'taskLog'>;

function jobAdvice(state: GuestCoverage['state'] | undefined): Explanation | null {
  switch (state) {
    case 'missed':
      return { cause: backupStateMessages.missedExplanation(), ...backupRemedies.missed };
    case 'missing':
      return { cause: backupStateMessages.missingExplanation(), ...backupRemedies.missing };
    case 'tooOld':
      return { cause: messages.tooOldCause(), ...backupRemedies.tooOld };
    default:
      return null;
  }
}

function missingBackupAdvice(state: GuestCoverage['state'] | undefined): Explanation | null {
  switch (state) {
    case 'ok':
      return jobAdvice('missing');
    case 'noJob':
      return { cause: messages.noJobCause(), ...backupRemedies.noJob };
    case 'notRun':
      return { cause: messages.notRunCause(), ...backupRemedies.noBackup };
    default:
      return { cause: messages.noBackupExplanation(), ...backupRemedies.noBackup };
  }
}
