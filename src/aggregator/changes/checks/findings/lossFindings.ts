import { formatBytes } from '../../../../base/format.ts';
import { formatUtc } from '../../../../base/formatTime.ts';
import { volumesOf } from '../../../../base/guestDisk.ts';
import type { LatestBackup } from '../../../../contract/intent/approvalRequest.ts';
import type { Finding } from '../../../../contract/operate/finding.ts';
import { explain, withAge } from '../../../../contract/operate/findingCatalog.ts';
import { lossMessages as messages } from './findingMessages.ts';

/** What a change of a guest destroys, and which backup is left. Times are epoch seconds. */

/** An older backup is shown without the mark of good news. */
const recentSeconds = 2 * 86_400;

/** Returns the loss of deleting a guest with this configuration. */
export function deletionLoss(config: Readonly<Record<string, string>>): Finding {
  const bytes = volumesOf(config).reduce((sum, { sizeBytes }) => sum + (sizeBytes ?? 0), 0);
  return bytes === 0
    ? messages.guest.finding()
    : messages.guestWithDisks.finding({ size: formatBytes(bytes) });
}

/** Returns the loss of returning a guest to the time of a snapshot or a backup. */
export function lossSince(source: 'sinceSnapshot' | 'sinceBackup', at: number | null): Finding {
  if (at === null) return messages.allData.finding();
  return withAge(messages[source].finding({ time: formatUtc(at * 1000) }), at, messages.sinceAge);
}

/** Names the time of the backup that a new guest is restored from. */
export function restoredBackupFindings(at: number | null): Finding[] {
  if (at === null) return [];
  return [withAge(messages.restoredBackup.finding({ time: formatUtc(at * 1000) }), at, messages.restoredAge)];
}

/** @param isOnlyWayBack whether the change leaves nothing else of the guest, so that a gap in the backup is a loss */
export function lastBackupFindings(backup: LatestBackup, now: number, isOnlyWayBack: boolean): Finding[] {
  const { state, at, storage, reason, missing_disks: missing = [] } = backup;
  if (state !== 'found' || at === null || storage === null) {
    const absent = isOnlyWayBack ? messages.noWayBack : messages.noBackup;
    const finding = (state === 'none_visible' ? absent : messages.backupUnchecked).finding();
    return [reason === undefined ? finding : explain(finding, reason)];
  }
  const isGood = now - at < recentSeconds && missing.length === 0;
  const found = (isGood ? messages.recentBackup : messages.lastBackup).finding({
    time: formatUtc(at * 1000),
    storage,
  });
  const gap = isOnlyWayBack ? messages.disksNotSaved : messages.backupLacks;
  return [
    withAge(found, at, ({ age }) => messages.backupAge({ age, storage })),
    ...(missing.length === 0 ? [] : [gap.finding({ disks: missing.join(', ') })]),
  ];
}
