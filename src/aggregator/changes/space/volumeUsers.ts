import type { Message } from '../../../base/messageCatalog.ts';
import { parseVolumeId } from '../../../base/volumeId.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { PveVolume } from '../../../pve/storageRecords.ts';
import { refersTo, volumeLocations } from '../../../pve/volumeLocations.ts';
import { keepReasons as reasons } from './spaceScanMessages.ts';
import type { GuestReference, StorageScan } from './storageScan.ts';

/** Finds what uses a volume, or may use it unseen. */

/** Returns whether a volume is a guest's disk or saved memory. */
export function isDisk({ content }: PveVolume): boolean {
  return content === 'images' || content === 'rootdir';
}

/** Returns the references to a volume from the guests of all nodes. A path counts if it contains the volume's name. */
export async function findUsers(scan: StorageScan, { volid }: PveVolume): Promise<GuestReference[]> {
  const locations = volumeLocations(volid, scan.configs);
  return (await scan.references())
    .naming(volid)
    .filter((reference) => refersTo(reference.locations, locations) || reference.volume.startsWith('/'));
}

/**
 * Returns why the list of guests or tasks does not rule out a use.
 *
 * @param isNodeLocal whether other nodes may be offline, because only this node can reach the volume.
 */
export function findActivity(
  { facts, tasks, seesAllGuests }: StorageScan,
  { vmid }: PveVolume,
  isNodeLocal: boolean,
): Message | null {
  if (!seesAllGuests) return reasons.guestsHidden.message();
  for (const { name: node, online } of facts.nodes) {
    if (online !== true && !isNodeLocal) return reasons.nodeOffline.message({ node });
    if (online === true && tasks.unreadNodes.includes(node)) return reasons.tasksHidden.message({ node });
  }
  const guest = facts.guests.get(vmid ?? 0);
  if (guest?.lock != null) return reasons.guestLocked.message({ guest: guestLabel(guest), lock: guest.lock });
  const task = tasks.runningFor(vmid);
  return task === undefined ? null : reasons.taskRunning.message({ type: task.type, node: task.node });
}

/** Like {@link findActivity}, and also considers unreadable guests, linked clones and unknown aliases. */
export async function findUnseenUse(
  scan: StorageScan,
  volume: PveVolume,
  isNodeLocal: boolean,
): Promise<Message | null> {
  const activity = findActivity(scan, volume, isNodeLocal);
  if (activity !== null) return activity;
  const { naming, unreadable } = await scan.references();
  const guest = unreadable.find(({ node }) => !isNodeLocal || !scan.tasks.unreadNodes.includes(node ?? ''));
  if (guest !== undefined) return reasons.guestUnreadable.message({ guest: guestLabel(guest) });
  const name = parseVolumeId(volume.volid)?.name;
  const clone = scan.volumes.find(({ volid }) => parseVolumeId(volid)?.base?.name === name);
  if (clone !== undefined) return reasons.linkedClone.message({ volume: clone.volid });
  for (const reference of naming(volume.volid))
    if (await mayBeAlias(scan, volume, reference))
      return reasons.mayBeAlias.message({ volume: reference.volume, guest: guestLabel(reference.guest) });
  return null;
}

/** A symbolic link or a second server name hides an alias. A moved disk keeps its name too, but gets a new time. */
async function mayBeAlias(
  scan: StorageScan,
  { volid, ctime }: PveVolume,
  reference: GuestReference,
): Promise<boolean> {
  const other = parseVolumeId(reference.volume);
  if (other === null || other.storage === scan.storage.storage || other.name !== parseVolumeId(volid)?.name)
    return false;
  const types = [scan.storage.type, scan.configs.find(({ name }) => name === other.storage)?.type];
  // The configuration of these types shows their aliases.
  if (types.every((type) => ['zfspool', 'lvm', 'lvmthin'].includes(type ?? ''))) return false;
  // The time of a file changes with each write, so it cannot tell apart two views of a disk that is being written.
  if (ctime !== null && scan.nowMs / 1000 - ctime < 3_600) return true;
  const twin = (await scan.volumesOn(reference.guest.node ?? '', other.storage))?.find(
    (row) => row.volid === reference.volume,
  );
  if (twin === undefined || twin.ctime === ctime) return true;
  const again = await scan.volumesOn(scan.node, scan.storage.storage);
  return again?.find((row) => row.volid === volid)?.ctime !== ctime;
}
