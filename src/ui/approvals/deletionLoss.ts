import { formatAge } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { DeletionRequest } from '../../contract/intent/deletionRequest.ts';
import { disksOf, disksText } from '../changes/disksText.ts';
import { haChanges, haText } from '../changes/planWords.ts';
import type { ComparisonReading } from './deletionComparison.ts';

/** What would be lost, as it was when asked, a line each. */
export function lostLines(request: DeletionRequest, serverNowMs: number): string[] {
  if (request.snapshot !== null) return [snapshotLine(request.snapshot, serverNowMs)];
  const snapshot = request.metadata_snapshot;
  if (snapshot === null) return ['What it held was not reported.'];
  const disks = disksOf(snapshot);
  return [
    disks.length === 0 ? 'No disk was reported.' : disksText(disks),
    ...disks.map(([key, value]) => `${plainText(key, 20)}: ${plainText(value, 160)}`),
    snapshot.status === null
      ? 'Whether it ran was not reported.'
      : `${plainText(snapshot.status, 40)} when asked`,
  ];
}

function snapshotLine(
  { name, taken_at: takenS, description }: NonNullable<DeletionRequest['snapshot']>,
  serverNowMs: number,
): string {
  const age = takenS === null ? 'at an unknown time' : `${formatAge(serverNowMs - takenS * 1000)} ago`;
  const note = plainText((description ?? '').trim(), 160);
  return `Back to ${plainText(name, 40)}, taken ${age}${note === '' ? '' : ` (${note})`}.`;
}

/** What goes with the guest, and how old its last backup is: the two questions of who decides. */
export function alongLines(comparison: ComparisonReading, serverNowMs: number): string[] {
  if (comparison.kind !== 'read' || !['same', 'changed'].includes(comparison.comparison.live)) return [];
  const { along, last_backup: backup } = comparison.comparison;
  const age = backup?.at == null ? null : `${formatAge(serverNowMs - backup.at * 1000)} ago`;
  const backupLine =
    backup === null || backup.state === 'unknown'
      ? 'Whether there is a backup was not reported.'
      : backup.state === 'none_visible'
        ? 'No backup of it is visible to this server.'
        : `Last backup: ${age} on ${plainText(backup.storage ?? 'an unknown storage', 60)}.`;
  return [
    backupLine,
    ...(along === null
      ? ['What else it changes was not reported.']
      : along.map(({ message }) => plainText(message, 200))),
  ];
}

/** What HA does about it, a line each. */
export function haLines(request: DeletionRequest): string[] {
  const snapshot = request.metadata_snapshot;
  if (snapshot === null) return ['What HA does about it was not reported.'];
  const lines = haChanges(snapshot).map(haText);
  return lines.length === 0 ? ['Not HA-managed; no rule or group changes.'] : lines;
}
