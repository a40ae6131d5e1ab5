import type { Message } from '../../../../../base/messageCatalog.ts';
import { parseVolumeId, storageOfVolume } from '../../../../../base/volumeId.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { PveVolume, StorageRecord } from '../../../../../pve/storageRecords.ts';
import { refersTo, volumeLocations } from '../../../../../pve/volumeLocations.ts';
import { firstRefusal, type Rules } from '../rules.ts';
import { keepReasons as reasons } from './spaceScanMessages.ts';
import type { GuestReference, StorageScan } from './storageScan.ts';
import { partsOf } from './storageScan.ts';

/** Finds what uses a volume, or may use it unseen. */

export type Disk = PveVolume & { readonly vmid: number };

/** Returns whether Proxmox shows the token the disks of every VMID. */
export async function listsAllDisks({ probe, storage }: StorageScan): Promise<boolean> {
  return (
    (await probe.holdsPrivilege('/vms', 'VM.Config.Disk')) ||
    probe.holdsPrivilege(`/storage/${storage.storage}`, 'Datastore.Allocate')
  );
}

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

interface UseFacts {
  readonly scan: StorageScan;
  readonly volume: PveVolume;
  /** Whether other nodes may be offline, because only this node can reach the volume. */
  readonly isNodeLocal: boolean;
}

/** Why the lists of guests and tasks do not rule out a use. */
export const activityRules = {
  guestsHidden: ({ scan }) => !scan.seesAllGuests && reasons.guestsHidden.message(),
  nodeOffline({ scan, isNodeLocal }) {
    const node = scan.facts.nodes.find(({ online }) => online !== true);
    return node && !isNodeLocal && reasons.nodeOffline.message({ node: node.name });
  },
  tasksHidden({ scan: { facts, tasks } }) {
    const node = facts.nodes.find(({ name, online }) => online === true && tasks.unreadNodes.includes(name));
    return node && reasons.tasksHidden.message({ node: node.name });
  },
  guestLocked({ scan, volume }) {
    const guest = scan.facts.guests.get(volume.vmid ?? 0);
    return guest?.lock != null && reasons.guestLocked.message({ guest: guestLabel(guest), lock: guest.lock });
  },
  taskRunning({ scan, volume }) {
    const task = scan.tasks.runningFor(volume.vmid);
    return task && reasons.taskRunning.message({ type: task.type, node: task.node });
  },
} satisfies Rules<UseFacts, Message>;

/** Why a disk or an image may be in use although no guest is known to refer to it. */
export const unseenUseRules = {
  ...activityRules,
  async guestUnreadable({ scan, isNodeLocal }) {
    const { unreadable } = await scan.references();
    const guest = unreadable.find(({ node }) => !isNodeLocal || !scan.tasks.unreadNodes.includes(node ?? ''));
    return guest && reasons.guestUnreadable.message({ guest: guestLabel(guest) });
  },
  linkedClone({ scan, volume }) {
    const name = parseVolumeId(volume.volid)?.name;
    const clone = scan.volumes.find(
      (row) => parseVolumeId(row.volid)?.base?.name === name || isBackedBy(row, volume),
    );
    return clone && reasons.linkedClone.message({ volume: clone.volid });
  },
  async backsOtherStorage({ scan, volume }) {
    for (const { node, storage, volid } of mayBeBackingFile(volume.volid) ? await listOverlays(scan) : []) {
      const rows = storage === scan.storage.storage ? scan.volumes : await scan.volumesOn(node, storage);
      // Proxmox silently omits the disks that the token may not use.
      const isListed =
        rows?.some((row) => row.volid === volid) ||
        (await scan.probe.holdsPrivilege('/vms', 'VM.Config.Disk'));
      if (rows === null || !isListed) return reasons.storageUnlisted.message({ node, storage });
      const overlay = rows.find((row) => isBackedBy(row, volume));
      if (overlay !== undefined) return reasons.linkedClone.message({ volume: overlay.volid });
    }
    return null;
  },
  async mayBeAlias({ scan, volume }) {
    for (const reference of (await scan.references()).naming(volume.volid))
      if (await mayBeAlias(scan, volume, reference))
        return reasons.mayBeAlias.message({ volume: reference.volume, guest: guestLabel(reference.guest) });
    return null;
  },
} satisfies Rules<UseFacts, Message>;

/** Applies {@link unseenUseRules}. */
export function findUnseenUse(scan: StorageScan, volume: PveVolume, isNodeLocal: boolean) {
  return firstRefusal(unseenUseRules, { scan, volume, isNodeLocal });
}

/** Returns whether a volume may be the image of a disk, unlike a CD, an archive or a backup. */
export function mayBeBackingFile(volume: string): boolean {
  return !/:(?:vztmpl|backup)\/|\.iso$/.test(volume);
}

/** Compares only the file names, because a path can be relative or lead through a symbolic link. */
function isBackedBy({ parent }: PveVolume, { volid }: PveVolume): boolean {
  if (parent === undefined) return false;
  const [path = parent] = parent.startsWith('/') ? volumeLocations(parent, []) : [];
  return partsOf(path.replace(/@[^/]*$/, '')).includes(partsOf(volid).at(-1) ?? '');
}

/** Returns one disk from each storage whose disks can have a backing file on the scanned one. */
async function listOverlays(scan: StorageScan) {
  const places = (await scan.references()).overlays
    .map(({ guest, volume }) => ({ node: guest.node ?? '', storage: storageOfVolume(volume), volid: volume }))
    .filter(({ node }) => scan.isShared || node === scan.node);
  return new Map(places.map((place) => [`${place.node}/${place.storage}`, place])).values();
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
  const [own, otherConfig] = [scan.storage.storage, other.storage].map((id) =>
    scan.configs.find(({ name }) => name === id),
  );
  if (own !== undefined && otherConfig !== undefined && !canHideAlias(own, otherConfig)) return false;
  // The time of a file changes with each write, so it cannot tell apart two views of a disk that is being written.
  if (ctime !== null && scan.nowMs / 1000 - ctime < 3_600) return true;
  const twin = (await scan.volumesOn(reference.guest.node ?? '', other.storage))?.find(
    (row) => row.volid === reference.volume,
  );
  if (twin === undefined || twin.ctime === ctime) return true;
  const again = await scan.volumesOn(scan.node, scan.storage.storage);
  return again?.find((row) => row.volid === volid)?.ctime !== ctime;
}

/** The configuration of a block storage shows its aliases, except that a Ceph cluster has several addresses. */
function canHideAlias(a: StorageRecord, b: StorageRecord): boolean {
  if (a.type === 'rbd' && b.type === 'rbd')
    return (a.pool ?? 'rbd') === (b.pool ?? 'rbd') && (a.namespace ?? '') === (b.namespace ?? '');
  return ![a, b].every(({ type }) => ['zfspool', 'lvm', 'lvmthin', 'rbd'].includes(type ?? ''));
}
