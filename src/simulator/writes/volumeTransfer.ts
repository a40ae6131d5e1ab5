import { isCloudInit } from '../world/guestDisks.ts';
import type { LocalVolume } from '../world/migration.ts';
import type { SimCluster, SimGuest } from '../world/model.ts';
import { storageOf } from '../world/volumes.ts';

/** Returns Proxmox's error message if a migration cannot copy a local volume to a storage. */
export function transferError(
  { volumes, replications }: SimCluster,
  guest: SimGuest,
  { key, volid, format, isUnused }: LocalVolume,
  targetStorage: string,
): string | null {
  const from = volumes.storage(storageOf(volid))?.type ?? '';
  const to = volumes.storage(targetStorage)?.type ?? '';
  const isLive = guest.type === 'qemu' && guest.startedAtMs !== null;
  const hasSnapshot =
    !isCloudInit(volid) &&
    [...guest.snapshots.values()].some(({ config }) => config.get(key)?.includes(volid));
  if (hasSnapshot && isLive && !replications.some((job) => job.guest === guest.vmid))
    return 'online storage migration not possible if non-replicated snapshot exists';
  if (hasSnapshot && from !== 'zfspool' && from !== 'btrfs' && format !== 'qcow2')
    return 'non-migratable snapshot exists';
  if (from === to || (isLive && !isUnused && !isCloudInit(volid) && key !== 'tpmstate0')) return null;
  if (format !== 'raw' && !['dir', 'nfs', 'cifs'].includes(to))
    return `unsupported format '${format}' for storage type ${to}`;
  return from === 'zfspool' || to === 'zfspool'
    ? `cannot migrate from storage type '${from}' to '${to}'`
    : null;
}
