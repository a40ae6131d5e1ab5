import { plainText } from '../../base/text.ts';
import type { GuestCoverage } from '../../contract/model/backupCoverage.ts';
import type { GuestBackups } from '../../contract/model/guestFacts.ts';
import type { ActionButton } from '../../contract/panels.ts';
import { alarmMessages } from '../../domain/alarms/alarmMessages.ts';
import { backupAlarmMessages } from '../../domain/alarms/backupAlarmMessages.ts';
import { backupStateMessages } from '../../domain/states/backupStateMessages.ts';
import { backupJobState } from '../../domain/states/backupStates.ts';
import { problemsOf } from '../cluster/backupProblemTable.ts';
import type { GuestPageInput } from './guestPageInput.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/** Why a guest lacks a current backup, and what to do about it. */
export interface BackupAdvice {
  readonly cause: string;
  readonly nextStep: string;
  /** Opens the log of the task that failed or hangs. */
  readonly taskLog: ActionButton | null;
  /** False while a hanging task blocks all backups on the node. */
  readonly needsBackup: boolean;
}

/** Returns the advice for a guest's most urgent backup problem; `null` if none is known. */
export function backupAdvice(
  { entry, guest }: GuestPageInput,
  backups: GuestBackups | null,
): BackupAdvice | null {
  if (entry === undefined || guest === null) return null;
  const logOf = (upid: string | undefined): ActionButton | null =>
    upid === undefined
      ? null
      : { label: alarmMessages.openTaskLog(), action: { kind: 'taskLog', id: entry.id, upid } };
  const hanging = entry.record.backups?.hanging.find(({ vmids }) => vmids.includes(guest.vmid));
  if (hanging !== undefined)
    return {
      cause: backupStateMessages.hangingExplanation(),
      nextStep: backupAlarmMessages.hangingNextStep(),
      taskLog: logOf(hanging.upid),
      needsBackup: false,
    };
  const coverage = backups?.coverage ?? null;
  // A job that aborted may not have logged its guests.
  const problem = problemsOf(entry.record).find(
    ({ vmid, node, needsBackup }) =>
      needsBackup &&
      (vmid === null ? node === guest.node && coverage?.state === 'failed' : vmid === guest.vmid),
  );
  if (problem !== undefined) {
    const { upid, details, label, nextStep } = problem;
    const cause =
      upid === undefined
        ? `${label}.`
        : backupJobState({ state: 'failed', reason: plainText(details ?? '') || null }).explanation;
    return { cause, nextStep, taskLog: logOf(upid), needsBackup: true };
  }
  if (backups?.hasAllBackups !== true || backups.backups?.length !== 0) return null;
  return { ...missingBackupAdvice(coverage?.state), taskLog: null, needsBackup: true };
}

function missingBackupAdvice(
  state: GuestCoverage['state'] | undefined,
): Pick<BackupAdvice, 'cause' | 'nextStep'> {
  switch (state) {
    case 'ok':
      return { cause: messages.backupMissingExplanation(), nextStep: messages.backupMissingNextStep() };
    case 'noJob':
      return { cause: messages.noJobCause(), nextStep: messages.noJobNextStep() };
    case 'notRun':
      return { cause: messages.notRunCause(), nextStep: messages.backUpNextStep() };
    default:
      return { cause: messages.noBackupExplanation(), nextStep: messages.backUpNextStep() };
  }
}
