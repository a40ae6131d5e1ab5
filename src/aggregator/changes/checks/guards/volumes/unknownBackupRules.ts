import type { Message } from '../../../../../base/messageCatalog.ts';
import type { PveVolume } from '../../../../../pve/storageRecords.ts';
import { firstRefusal, type Rules } from '../rules.ts';
import type { Standing } from './backupStanding.ts';
import type { Ruling } from './diskRules.ts';
import type { StorageScan } from './storageScan.ts';
import { backupRules, checkVolumeName } from './volumeRules.ts';

interface UnknownBackup {
  readonly scan: StorageScan;
  readonly volume: PveVolume;
  readonly vmid: number;
  readonly standing: Standing;
}

/** Why a backup is kept although the user accepts that its owner is unknown. */
export const unknownBackupRules = {
  neededOrUnread: ({ standing }) => standing.obstacle,
  protected: backupRules.protected,
  activity: backupRules.activity,
  ownerHidden: (backup) => !backup.scan.facts.guests.has(backup.vmid) && backupRules.ownerHidden(backup),
  unusualName: ({ volume }) => checkVolumeName(volume),
} satisfies Rules<UnknownBackup, Message>;

/** Returns `null` for the backup of a deleted guest, which needs no such consent. Rejects with `HttpFailure`. */
export async function judgeUnknownBackup(
  scan: StorageScan,
  volume: PveVolume,
  standing: Standing,
): Promise<Ruling | null> {
  const { verdict, doubt, ids } = standing;
  if (verdict === 'deleted') return null;
  const obstacle = await firstRefusal(unknownBackupRules, { scan, volume, vmid: volume.vmid ?? 0, standing });
  // An approval does not cover another doubt than the one that it has named.
  return { category: 'unknown_backup', obstacle, origin: [ids, doubt], ...(doubt && { doubt }) };
}
