import type { BackupHealth } from '../../contract/model/storage/backupCopy.ts';
import type { BackupStatus } from '../../contract/model/storage/backupStatus.ts';

/** Returns the numbers of a cluster's guests by result. An older server counts only two of them. */
export function recordedHealthCounts(status: BackupStatus | null): Partial<Record<BackupHealth, number>> {
  return (
    status?.healthCounts ?? { missing: status?.withoutBackupCount ?? 0, unknown: status?.uncheckedCount ?? 0 }
  );
}
