import type { ProfileDisk } from '../../contract/model/guests/guestProfile.ts';
import type { BackupCopy, BackupDisk } from '../../contract/model/storage/backupCopy.ts';
import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { ReplicationJob } from '../../contract/model/storage/replicationJob.ts';

/** Compares a guest's disks with those in a backup. Today's `backup` flags say nothing about an earlier backup. */

type CurrentDisk = Pick<ProfileDisk, 'key' | 'volume' | 'sizeBytes'>;

/** A storage rounds the size of a disk that is moved to it. */
const sizeTolerance = 0.01;

/** Whether a disk is among the saved ones. It may have been resized, moved, or attached under another key since. */
export function isSavedDisk(
  disk: CurrentDisk,
  all: readonly CurrentDisk[],
  saved: readonly BackupDisk[],
): boolean {
  return saved.some(({ key, volume, sizeBytes }) => {
    const growth = disk.sizeBytes && sizeBytes ? disk.sizeBytes / sizeBytes - 1 : 0;
    // A disk cannot shrink, so a smaller one has only reused the name.
    if (volume === disk.volume && growth >= -sizeTolerance) return true;
    if (key !== disk.key) return false;
    if (volume === null) return true;
    const isNowAnotherDisk = all.some(
      (other) => other.volume === volume && !saved.some((entry) => entry.key === other.key),
    );
    return Math.abs(growth) <= sizeTolerance && !isNowAnotherDisk;
  });
}

/** A disk that was both moved and enlarged cannot be told from a new one. */
function mayBeMovedDisk(disk: ProfileDisk, saved: readonly BackupDisk[]): boolean {
  return saved.some(
    ({ key, volume, sizeBytes }) =>
      key === disk.key &&
      disk.storage !== null &&
      !volume?.startsWith(`${disk.storage}:`) &&
      (disk.sizeBytes ?? 0) > (sizeBytes ?? 0),
  );
}

/** Whether the newest usable backup in a place holds a disk, or `null` if its content is not known. */
export function holdsDisk(
  { disks: saved, newerVolumes }: BackupCopy,
  disk: ProfileDisk,
  all: readonly ProfileDisk[],
): boolean | null {
  if (newerVolumes?.includes(disk.volume)) return false;
  if (saved !== null) return isSavedDisk(disk, all, saved) || (mayBeMovedDisk(disk, saved) ? null : false);
  if (!disk.isBackedUp) return false;
  const isOnlyDisk = all.every((other) => other.key === disk.key || !other.isBackedUp);
  return isOnlyDisk || disk.key === 'rootfs' ? true : null;
}

/** Returns the disks that the newest usable backup on a storage lacks. Without its content, today's flags decide. */
export function disksNotInBackup({ profile, copies }: GuestCoverage, storage: string): ProfileDisk[] {
  const disks = profile?.disks ?? [];
  const copy = copies?.find((other) => other.storage === storage);
  return disks.filter((disk) => !((copy && holdsDisk(copy, disk, disks)) ?? disk.isBackedUp));
}

/** Returns the keys of the disks that a replica may hold, and that the newest usable backup on a storage lacks. */
export function disksOnlyInReplica(
  coverage: GuestCoverage,
  storage: string,
  { targetVolumes }: ReplicationJob,
): string[] {
  return disksNotInBackup(coverage, storage).flatMap((disk) => {
    const listed = targetVolumes[disk.storage ?? ''];
    return disk.isReplicated && (listed === null || listed?.includes(disk.volume)) ? disk.key : [];
  });
}

/** Returns the disks that backups should include, but that none of these usable copies holds yet. */
export function findUnsavedDisks(
  disks: readonly ProfileDisk[],
  copies: readonly BackupCopy[],
): ProfileDisk[] {
  const usable = copies.filter(({ usableMs }) => usableMs !== null);
  if (usable.length === 0) return [];
  return disks.filter(
    (disk) => disk.isBackedUp && usable.every((copy) => holdsDisk(copy, disk, disks) === false),
  );
}

/** Returns the total size of the disks that a backup includes; `null` if none has a known size. */
export function backedUpBytes(
  disks: readonly { readonly isBackedUp: boolean; readonly sizeBytes: number | null }[],
): number | null {
  return (
    disks.reduce((sum, { isBackedUp, sizeBytes }) => sum + (isBackedUp ? (sizeBytes ?? 0) : 0), 0) || null
  );
}
