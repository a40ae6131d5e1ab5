import { createHash } from 'node:crypto';
import { shellLine } from '../../../../base/shellLine.ts';
import type {
  DeletableVolume,
  KeptVolume,
  RequestVolume,
} from '../../../../contract/intent/reclaimableSpace.ts';
import type { PveVolume } from '../../../../pve/storageRecords.ts';
import { readStanding, toArchive } from '../guards/volumes/backupStanding.ts';
import type { Ruling } from '../guards/volumes/diskRules.ts';
import { countKept, findVolumeNeed } from '../guards/volumes/neededVolumes.ts';
import { judgeOldBackup } from '../guards/volumes/oldBackupRules.ts';
import type { StorageScan } from '../guards/volumes/storageScan.ts';
import { judgeUnknownBackup } from '../guards/volumes/unknownBackupRules.ts';
import { guardVolumeDeletion } from '../guards/volumes/volumeRules.ts';
import { isDisk } from '../guards/volumes/volumeUsers.ts';

/** A volume that can be deleted. A detached disk is deleted through its `entry`. */
export type Offer = DeletableVolume & Pick<Ruling, 'entry'> & Pick<RequestVolume, 'kept_count'>;

/**
 * Decides whether a volume can be deleted, for the list, the request, the approval and the execution. Returns `null` if it
 * is plainly in use, or of a type that is never offered. Rejects with `HttpFailure`.
 *
 * @param includesOldBackups whether the caller has asked for the backups of existing guests.
 * @param acceptsDoubt whether the caller has asked for the backups of unknown owners.
 */
export async function judgeVolume(
  scan: StorageScan,
  row: PveVolume,
  includesOldBackups = false,
  acceptsDoubt = false,
): Promise<Offer | KeptVolume | null> {
  const unused = await guardVolumeDeletion(scan, row);
  const mayBeOld = includesOldBackups && unused?.obstacle !== null;
  const ruling = (mayBeOld ? await judgeOldBackup(scan, row) : null) ?? unused;
  const backup = acceptsDoubt && ruling?.obstacle !== null ? toArchive(row) : null;
  const unknown = backup && (await judgeUnknownBackup(scan, row, await readStanding(scan, row, backup)));
  const hasBetterReason = ruling?.category === 'old_backup' && unknown?.obstacle !== null;
  const decisive = hasBetterReason ? ruling : (unknown ?? ruling);
  return decisive && toVerdict(scan, row, decisive);
}

/** Converts a ruling to the row of a list. Rejects with `HttpFailure`. */
export async function toVerdict(
  scan: StorageScan,
  row: PveVolume,
  ruling: Ruling,
): Promise<Offer | KeptVolume> {
  const { category, origin, entry, doubt } = ruling;
  const obstacle = ruling.obstacle ?? (await findVolumeNeed(scan, row, ruling));
  const fields = { volume: row.volid, category, vmid: row.vmid, size_bytes: row.size, created_at: row.ctime };
  if (obstacle !== null) {
    const code = obstacle.code
      .replace(/^\w+\./, '')
      .replace(/[A-Z]/g, '_$&')
      .toLowerCase();
    return { ...fields, code, message: obstacle.text };
  }
  return {
    ...fields,
    freed_bytes: freedBytes(scan, row),
    fingerprint: createHash('sha256')
      .update(JSON.stringify([fields, origin]))
      .digest('hex'),
    missing_privilege: await findMissingPrivilege(scan, row, category),
    node: entry?.node ?? scan.node,
    // A command would bypass the approval that the backup of an existing or unknown guest needs.
    command:
      category === 'old_backup' || category === 'unknown_backup'
        ? null
        : entry === undefined
          ? shellLine`pvesm free ${row.volid}`
          : shellLine`${entry.kind === 'qemu' ? 'qm' : 'pct'} set ${entry.vmid} --delete ${entry.key}`,
    ...(entry && { entry }),
    ...(scan.requested && { kept_count: await countKept(scan, row, ruling) }),
    ...(doubt && { doubt }),
  };
}

/** Only files and thick logical volumes have space of their own. */
function freedBytes({ storage: { type } }: StorageScan, row: PveVolume): number | null {
  if (type === 'lvm') return row.size;
  if (!['dir', 'nfs', 'cifs', 'cephfs', 'glusterfs'].includes(type ?? '') || row.format === 'subvol')
    return null;
  return isDisk(row) ? (row.used ?? null) : row.size;
}

/** Returns what the token lacks to delete a volume. `Datastore.Allocate` does not suffice for a backup or a detached disk. */
export async function findMissingPrivilege(
  { probe, storage }: StorageScan,
  { vmid }: Pick<PveVolume, 'vmid'>,
  category: Ruling['category'],
): Promise<string | null> {
  const onGuest = category.endsWith('backup')
    ? 'VM.Backup'
    : category === 'detached_disk'
      ? 'VM.Config.Disk'
      : null;
  if (onGuest !== null && !(await probe.holdsPrivilege(`/vms/${vmid}`, onGuest))) return onGuest;
  const onStorage = onGuest === null ? 'Datastore.Allocate' : 'Datastore.AllocateSpace';
  return (await probe.holdsPrivilege(`/storage/${storage.storage}`, onStorage)) ? null : onStorage;
}
