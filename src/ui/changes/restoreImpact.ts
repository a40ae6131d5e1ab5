import { formatAge } from '../../base/format.ts';
import { formatDayAndTime } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { RequestBackup } from '../../contract/intent/approvalRequest.ts';
import { explainVerdict } from '../../domain/states/backupStates.ts';
import { restoreImpactMessages as messages } from './restoreRequestMessages.ts';

/** Describes the backup to restore and the resulting data loss for an approval request that overwrites a guest. */

/** Names the backup and its age. */
export function backupTargetLine(
  { volume, taken_at: takenAtSeconds }: RequestBackup,
  serverNowMs: number,
): string {
  const backup = plainText(volume, 160);
  return takenAtSeconds === null
    ? messages.targetUnknownAge({ backup })
    : messages.target({
        backup,
        time: formatDayAndTime(takenAtSeconds * 1000),
        age: formatAge(serverNowMs - takenAtSeconds * 1000),
      });
}

/** Returns what an approver must know: a backup of another guest, the lost changes, and the risk of a corrupt backup. */
export function overwriteWarning(backup: RequestBackup | undefined, serverNowMs: number): string {
  const takenAtSeconds = backup?.taken_at ?? null;
  const name = plainText(backup?.guest_name ?? '', 60);
  const otherGuest = name === '' ? messages.otherGuest() : messages.otherNamedGuest({ name });
  return joinSentences(
    backup?.is_from_different_guest === true ? otherGuest : null,
    takenAtSeconds === null
      ? messages.lossUnknownAge()
      : messages.loss({ age: formatAge(serverNowMs - takenAtSeconds * 1000) }),
    backup?.verdict === 'noData'
      ? explainVerdict({ ...backup, storage: backup.volume.replace(/:.*/, '') })
      : null,
    messages.deletesFirst(),
  );
}
