import { formatAge, formatBytes, formatNameList } from '../../base/format.ts';
import { parseDisk } from '../../base/guestDisk.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { ApprovalRequest, RequestComparison } from '../../contract/intent/approvalRequest.ts';
import type { HaConsequence } from '../../contract/intent/plan.ts';
import { disksOf, disksText } from '../changes/disksText.ts';
import { haChanges, haConsequenceText } from '../changes/planText.ts';
import { backupTargetLine } from '../changes/restoreImpact.ts';
import type { ComparisonResult } from './requestComparison.ts';
import { requestPageMessages } from './requestPageMessages.ts';

/** Describes the impact of an approval request: lost data, side effects and HA changes. */

/** Lists what a request deletes or has deleted, as recorded when it was created. Omits what its banner states. */
export function impactLines(request: ApprovalRequest, serverNowMs: number): string[] {
  if (request.backup !== undefined)
    return [
      request.state === 'succeeded'
        ? requestPageMessages.replacedWithBackup({ backup: plainText(request.backup.volume, 160) })
        : backupTargetLine(request.backup, serverNowMs),
    ];
  if (request.snapshot !== null) return [snapshotLine(request.snapshot, serverNowMs)];
  const snapshot = request.metadata_snapshot;
  if (snapshot === null) return [requestPageMessages.configNotReported()];
  const disks = disksOf(snapshot);
  const diskLines = disks.map(([key, value]) => diskLine(plainText(key, 20), value));
  // The banner has only the total size of several disks.
  if (request.state !== 'succeeded' && request.state !== 'failed') return disks.length > 1 ? diskLines : [];
  return [
    disks.length === 0 ? requestPageMessages.noDisks() : disksText(disks),
    ...diskLines,
    ...(request.state === 'succeeded' ? haChanges(snapshot).map(pastConsequenceText) : []),
  ];
}

function diskLine(key: string, value: string): string {
  const { volume, sizeBytes: bytes } = parseDisk(key, value);
  return volume === '' || bytes === null
    ? `${key}: ${plainText(value, 160)}`
    : requestPageMessages.disk({ key, size: formatBytes(bytes), volume: plainText(volume, 160) });
}

function snapshotLine(
  { name, taken_at: takenAtSeconds, description }: NonNullable<ApprovalRequest['snapshot']>,
  serverNowMs: number,
): string {
  const snapshot = plainText(name, 40);
  const target =
    takenAtSeconds === null
      ? requestPageMessages.rollbackTargetUnknownAge({ snapshot })
      : requestPageMessages.rollbackTarget({ snapshot, age: formatAge(serverNowMs - takenAtSeconds * 1000) });
  const note = plainText((description ?? '').trim(), 160);
  return note === '' ? target : `${target} ${requestPageMessages.snapshotDescription({ description: note })}`;
}

/** Lists the side effects of the request. */
export function sideEffectLines(comparison: ComparisonResult): string[] {
  if (comparison.kind !== 'read' || !['same', 'changed'].includes(comparison.comparison.liveState)) return [];
  const { sideEffects } = comparison.comparison;
  return sideEffects === null
    ? [requestPageMessages.sideEffectsNotReported()]
    : sideEffects.map(({ message }) => plainText(message, 400));
}

/** Describes the guest's last backup. */
export function backupLine(backup: RequestComparison['last_backup'], serverNowMs: number): string {
  if (backup === null || backup.state === 'unknown') return requestPageMessages.backupNotReported();
  if (backup.state === 'none_visible')
    return backup.reason === undefined
      ? requestPageMessages.noBackup()
      : requestPageMessages.noUsableBackup();
  const storage = plainText(backup.storage ?? requestPageMessages.unknownStorage(), 60);
  return backup.at === null
    ? requestPageMessages.lastBackupUnknownAge({ storage })
    : requestPageMessages.lastBackup({ age: formatAge(serverNowMs - backup.at * 1000), storage });
}

/** Explains why a listed backup does not count, and which disks the last one lacks. Empty if neither applies. */
export function backupCaveats(backup: RequestComparison['last_backup']): string {
  const { state, reason, missing_disks: disks = [] } = backup ?? {};
  return joinSentences(
    disks.length === 0 ? null : requestPageMessages.backupLacksDisks({ disks: formatNameList(disks, 6) }),
    reason !== undefined && state === 'found' ? requestPageMessages.newerBackupIgnored() : null,
    reason === undefined ? null : plainText(reason, 300),
  );
}

/** Describes an HA change that has already happened. The server's own text is in the future tense. */
function pastConsequenceText(consequence: HaConsequence): string {
  const { subject, effect } = consequence;
  if (subject === 'unknown' || effect === 'unknown') return haConsequenceText(consequence);
  const item = requestPageMessages[`${subject}Item`]({ id: plainText(consequence.id, 60) });
  return effect === 'removed'
    ? requestPageMessages.itemRemoval({ item })
    : requestPageMessages.itemChange({ item });
}
