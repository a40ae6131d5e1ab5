import type { BackupCounts } from '../../contract/model/fleetQueries.ts';
import { needsBackup } from '../../contract/model/guests/testCopy.ts';
import { recordedHealthCounts } from '../backups/recordedHealthCounts.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';

/** Counts a cluster's guests by their backup result. A guest without a current result counts as unknown. */
export function countBackups(model: FleetModel, { id, record }: ClusterEntry): BackupCounts {
  if (record.onlyMyGuests) return { total: 0, ok: 0, missing: 0, atRisk: 0, awaitingFirst: 0, unknown: 0 };
  const { ids, guestCounts } = model.index(id);
  const recorded = recordedHealthCounts(record.backups);
  const { missing = 0, atRisk = 0, awaitingFirst = 0, unknown = 0 } = recorded;
  const problemCount = missing + atRisk + awaitingFirst;
  const recordedCount = problemCount + unknown + (recorded.ok ?? 0);
  // The guests are scanned only if some have no result, such as new ones and the copies from test restores.
  const listedCount =
    recordedCount >= ids.guest.size - guestCounts.templates
      ? recordedCount
      : Math.max(
          recordedCount,
          [...ids.guest].flatMap((guestId) => model.guest(guestId) ?? []).filter(needsBackup).length,
        );
  const isCurrent = model.staleReason(id) === null && record.sections.resources.state === 'read';
  // An older server counts only the guests with a problem.
  const okCount =
    recorded.ok ?? (record.backups?.uncheckedCount === undefined ? 0 : listedCount - recordedCount);
  const ok = isCurrent ? okCount : 0;
  const total = listedCount + (record.unreadGuestCount ?? 0);
  return { total, ok, missing, atRisk, awaitingFirst, unknown: total - ok - problemCount };
}

/** Formats the number of guests that are backed up. It is `?` instead of 0 if no guest could be checked. */
export function formatBackedUpCount(counts: Pick<BackupCounts, 'ok' | 'unknown' | 'total'>): string {
  return isEveryBackupUnchecked(counts) ? '?' : String(counts.ok);
}

/** Whether no guest has a result, so that a count of zero would mislead. */
export function isEveryBackupUnchecked({ unknown, total }: Pick<BackupCounts, 'unknown' | 'total'>): boolean {
  return total > 0 && unknown === total;
}

/** Whether no guest of a cluster has a backup result, and the token's privileges are a cause. */
export function areBackupsHidden(model: FleetModel, entry: ClusterEntry): boolean {
  if (model.staleReason(entry.id) !== null || !isEveryBackupUnchecked(countBackups(model, entry)))
    return false;
  for (const id of model.index(entry.id).ids.guest)
    if (model.guest(id)?.backup?.state === 'notVisible') return true;
  return false;
}
