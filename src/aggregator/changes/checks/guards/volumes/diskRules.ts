import type { Message } from '../../../../../base/messageCatalog.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { DeletableVolume } from '../../../../../contract/intent/reclaimableSpace.ts';
import type { GuestAddress } from '../../../../../pve/api/paths.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { parseGuestConfig } from '../../../../../pve/guestConfig.ts';
import { toGuestIdentity } from '../../../../../pve/guestIdentity.ts';
import { pendingKeys } from '../../../../../pve/guestPending.ts';
import { attempts } from '../../../../collect/tasks/lifecycleTasks.ts';
import type { Task } from '../../../facts/cluster/taskHistory.ts';
import type { Removal } from '../backups/neededRules.ts';
import { firstRefusal, type Rules } from '../rules.ts';
import { findLeftoverObstacle } from './leftoverRules.ts';
import { keepReasons as reasons } from './spaceScanMessages.ts';
import type { GuestReference, StorageScan } from './storageScan.ts';
import { type Disk, findUnseenUse, findUsers, isDisk, listsAllDisks } from './volumeUsers.ts';

/** Decides whether a guest's disk can be deleted. Functions reject with `HttpFailure`. */

/** The decision about a volume that looks unused. */
export interface Ruling {
  readonly category: DeletableVolume['category'];
  /** Why it must be kept; `null` if it can be deleted. */
  readonly obstacle: Message | null;
  /** Identifies the guest that it came from. */
  readonly origin?: unknown;
  /** Why a backup may still be needed, which its request must name. */
  readonly doubt?: string;
  readonly entry?: GuestAddress & { readonly key: string; readonly digest: string };
  /** Set for a backup that is compared with those of an existing guest. */
  readonly holder?: Pick<Removal, 'readBackups' | 'isOfDeletedGuest'>;
}

interface DetachedDisk {
  readonly scan: StorageScan;
  readonly disk: Disk;
  /** A reference to it besides its entry. */
  readonly other: GuestReference | undefined;
  readonly creation: Task | undefined;
}

/** Why a disk that its guest lists as unused is kept. */
export const detachedDiskRules = {
  inSnapshot: ({ other }) =>
    other?.snapshot != null &&
    reasons.inSnapshot.message({ guest: guestLabel(other.guest), snapshot: other.snapshot }),
  inUse: ({ other }) => other && reasons.inUse.message({ guest: guestLabel(other.guest), key: other.key }),
  unseenUse: ({ scan, disk }) => findUnseenUse(scan, disk, !scan.isShared),
  // A rescan, which every restore of a VM makes, adopts all disks with the VMID: those of lost and foreign guests too.
  besideForeignDisks: async ({ scan }) =>
    scan.isShared && (await hasUnreferencedDisks(scan)) && reasons.sharedStorage.message(),
  adopted: ({ disk: { vmid, ctime }, creation }) =>
    creation &&
    (ctime === null ? attempts(creation, 'restore') : ctime < creation.startSeconds) &&
    reasons.originUnknown.message({ vmid }),
} satisfies Rules<DetachedDisk, Message>;

type Owner = Awaited<ReturnType<typeof pveApi.guestPending.read>> & { guest: string; hasEntry: boolean };

/** Why the entry of a detached disk cannot be deleted from the configuration that its guest has now. */
export const entryRules = {
  entryChanged: ({ guest, digest, hasEntry }) =>
    (digest === null || !hasEntry) && reasons.guestUnreadable.message({ guest }),
  ownerLocked: ({ guest, live: { lock } }) =>
    lock !== undefined && reasons.guestLocked.message({ guest, lock }),
  ownerProtected: ({ guest, live }) => live.protection === '1' && reasons.guestProtected.message({ guest }),
  pendingChanges: ({ guest, ...config }) =>
    pendingKeys(config).length > 0 && reasons.pendingChanges.message({ guest }),
} satisfies Rules<Owner, Message>;

/** Judges a disk. Returns `null` if it is plainly in use. */
export async function judgeDisk(scan: StorageScan, disk: Disk): Promise<Ruling | null> {
  const users = await findUsers(scan, disk);
  const isOwn = ({ guest, volume }: GuestReference): boolean =>
    guest.vmid === disk.vmid && volume === disk.volid;
  // Any other type of storage may be shared without being marked so.
  const isOtherCopy = (user: GuestReference): boolean =>
    isOwn(user) && user.guest.node !== scan.node && !scan.isShared && scan.storage.type === 'zfspool';
  if (users.every(isOtherCopy)) return judgeLeftover(scan, disk, users.length > 0);
  const entry = users.find(
    (user) =>
      isOwn(user) &&
      user.role === 'unused' &&
      user.snapshot === null &&
      (scan.storage.shared || user.guest.node === scan.node),
  );
  if (entry === undefined) return null;
  const other = users.find((user) => !isOwn(user) || user.key !== entry.key || user.snapshot !== null);
  return judgeDetached({ scan, disk, other, creation: scan.tasks.creationOf(disk.vmid) }, entry);
}

async function judgeDetached(facts: DetachedDisk, { guest, key }: GuestReference): Promise<Ruling> {
  const { scan, disk, creation } = facts;
  const obstacle = await firstRefusal(detachedDiskRules, facts);
  if (obstacle !== null) return { category: 'detached_disk', obstacle };
  const address = { node: guest.node ?? scan.node, kind: guest.kind, vmid: disk.vmid };
  const config = await pveApi.guestPending.read(scan.probe.api, address);
  const owner = { ...config, guest: guestLabel(guest), hasEntry: config.live[key] === disk.volid };
  const { uuid, macs } = toGuestIdentity(parseGuestConfig(config.live));
  return {
    category: 'detached_disk',
    obstacle: await firstRefusal(entryRules, owner),
    origin: [uuid ?? macs, creation?.upid],
    entry: { ...address, key, digest: config.digest ?? '' },
  };
}

async function hasUnreferencedDisks(scan: StorageScan): Promise<boolean> {
  // A token that cannot list all disks cannot rule them out.
  if (!(await listsAllDisks(scan))) return true;
  for (const disk of scan.volumes.filter(isDisk)) if ((await findUsers(scan, disk)).length === 0) return true;
  return false;
}

/** @param isReplica whether its guest uses a volume of this name on another node. */
async function judgeLeftover(scan: StorageScan, disk: Disk, isReplica: boolean): Promise<Ruling | null> {
  const { vmid } = disk;
  if (
    (await scan.references()).unreadable.some(
      (guest) => guest.vmid === vmid && (scan.isShared || guest.node === scan.node),
    )
  )
    return null;
  const hasJob = (await scan.probe.replicationJobs()).some(
    ({ guest, target }) => guest === vmid && target === scan.node,
  );
  return {
    category: isReplica || (hasJob && scan.storage.type === 'zfspool') ? 'replica' : 'leftover_disk',
    obstacle: await findLeftoverObstacle(scan, disk, isReplica),
    origin: [
      scan.facts.guests.get(vmid)?.node,
      scan.tasks.creationOf(vmid)?.upid,
      scan.tasks.deletionOf(vmid)?.upid,
    ],
  };
}
