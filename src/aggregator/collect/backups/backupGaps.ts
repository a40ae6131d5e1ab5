import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { BackupStatus } from '../../../contract/model/storage/backupStatus.ts';
import { hasUsableBackup } from '../../../domain/states/backupStates.ts';
import type { CheckGap } from '../checks/check.ts';
import { readGaps } from '../checks/check.ts';

/** The tracker publishes a new status whenever the result of a guest changes. */
const gapsByStatus = new WeakMap<BackupStatus, CheckGap[]>();

/** Returns the guests whose backups could not be listed. */
export function backupGaps({ guests, clusters }: FleetRecords): CheckGap[] {
  const status = clusters[0]?.backups;
  if (!status?.uncheckedCount) return [];
  const gaps =
    gapsByStatus.get(status) ??
    guests.flatMap(({ vmid, backup, template }) =>
      template || hasUsableBackup({ backup }) !== null
        ? []
        : readGaps('backups', backup?.reason ?? undefined, { vmid }),
    );
  gapsByStatus.set(status, gaps);
  return gaps;
}
