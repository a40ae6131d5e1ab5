import type { Message } from '../../../base/messageCatalog.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { DeletableVolume } from '../../../contract/intent/reclaimableSpace.ts';
import { holdsNewerData, noReplication } from '../../../contract/model/replicationOf.ts';
import { hasDiverged } from '../../../contract/model/storage/replicationError.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { parseGuestConfig } from '../../../pve/guestConfig.ts';
import { toGuestIdentity } from '../../../pve/guestIdentity.ts';
import { pendingKeys } from '../../../pve/guestPending.ts';
import type { PveVolume } from '../../../pve/storageRecords.ts';
import { hasTaskSucceeded } from '../../collect/tasks/taskTypes.ts';
import type { DetachedEntry } from '../irreversible/deleteVolume.ts';
import type { GuestFacts } from '../probe/clusterFacts.ts';
import { findJob } from '../replication/guestJobs.ts';
import { keepReasons as reasons } from './spaceScanMessages.ts';
import type { GuestReference, StorageScan } from './storageScan.ts';
import { findUnseenUse, findUsers, isDisk } from './volumeUsers.ts';

/** Decides whether a guest's disk can be deleted. Functions reject with `HttpFailure`. */

/** The decision about a volume that looks unused. */
export interface Ruling {
  readonly category: DeletableVolume['category'];
  /** Why it must be kept; `null` if it can be deleted. */
  readonly obstacle: Message | null;
  /** Identifies the guest that it came from. */
  readonly origin?: unknown;
  readonly entry?: DetachedEntry;
}

type Disk = PveVolume & { readonly vmid: number };

/** `qm disk import` and `pvesm alloc` create a volume without a task or a lock. */
const minLeftoverAgeSeconds = 24 * 3_600;

const generatedName =
  /[:/](?:vm|base|subvol|basevol)-\d+-(?:disk-\d+|cloudinit|state-[\w-]+|fleece-\d+)(?:\.\w+)?$/;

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
  if (other === undefined) return judgeDetached(scan, disk, entry);
  const { key, snapshot } = other;
  const guest = guestLabel(other.guest);
  return {
    category: 'detached_disk',
    obstacle:
      snapshot === null
        ? reasons.inUse.message({ guest, key })
        : reasons.inSnapshot.message({ guest, snapshot }),
  };
}

async function judgeDetached(
  scan: StorageScan,
  disk: Disk,
  { guest: owner, key }: GuestReference,
): Promise<Ruling> {
  const { vmid, volid, ctime } = disk;
  const keep = (obstacle: Message): Ruling => ({ category: 'detached_disk', obstacle });
  const use = await findUnseenUse(scan, disk, !scan.isShared);
  if (use !== null) return keep(use);
  // A rescan, which every restore of a VM makes, adopts all disks with the VMID: those of lost and foreign guests too.
  if (scan.isShared && (await hasUnreferencedDisks(scan))) return keep(reasons.sharedStorage.message());
  const creation = scan.tasks.creationOf(vmid);
  if (
    creation !== undefined &&
    (ctime === null ? creation.type.endsWith('restore') : ctime < creation.startSeconds)
  )
    return keep(reasons.originUnknown.message({ vmid }));
  const address = { node: owner.node ?? scan.node, kind: owner.kind, vmid };
  const config = await pveApi.guestPending.read(scan.probe.api, address);
  const { live, digest } = config;
  const guest = guestLabel(owner);
  if (digest === null || live[key] !== volid) return keep(reasons.guestUnreadable.message({ guest }));
  if (live.lock !== undefined) return keep(reasons.guestLocked.message({ guest, lock: live.lock }));
  if (live.protection === '1') return keep(reasons.guestProtected.message({ guest }));
  if (pendingKeys(config).length > 0) return keep(reasons.pendingChanges.message({ guest }));
  const { uuid, macs } = toGuestIdentity(parseGuestConfig(live));
  return {
    category: 'detached_disk',
    obstacle: null,
    origin: [uuid ?? macs, creation?.upid],
    entry: { ...address, key, digest },
  };
}

async function hasUnreferencedDisks(scan: StorageScan): Promise<boolean> {
  // A token that cannot list all disks cannot rule them out.
  if (!(await listsAllDisks(scan))) return true;
  for (const disk of scan.volumes.filter(isDisk)) if ((await findUsers(scan, disk)).length === 0) return true;
  return false;
}

/** Returns whether Proxmox shows the token the disks of every VMID. */
export async function listsAllDisks({ probe, storage }: StorageScan): Promise<boolean> {
  return (
    (await probe.holdsPrivilege('/vms', 'VM.Config.Disk')) ||
    probe.holdsPrivilege(`/storage/${storage.storage}`, 'Datastore.Allocate')
  );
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
    obstacle: scan.isShared
      ? reasons.sharedStorage.message()
      : ((await findUnseenUse(scan, disk, false)) ?? (await findLeftoverObstacle(scan, disk, isReplica))),
    origin: [
      scan.facts.guests.get(vmid)?.node,
      scan.tasks.creationOf(vmid)?.upid,
      scan.tasks.deletionOf(vmid)?.upid,
    ],
  };
}

async function findLeftoverObstacle(
  scan: StorageScan,
  disk: Disk,
  isReplica: boolean,
): Promise<Message | null> {
  const { probe, tasks, node } = scan;
  const { vmid, ctime } = disk;
  if (!generatedName.test(disk.volid)) return reasons.customName.message();
  const owner = scan.facts.guests.get(vmid);
  const job = (await probe.replicationJobs()).find(
    ({ guest, target }) => guest === vmid && (target === node || target === owner?.node),
  );
  if (job !== undefined && scan.storage.type === 'zfspool' && !(await blocksItsJob(scan, disk)))
    return reasons.replicated.message({ job: job.id });
  const unknown = reasons.originUnknown.message({ vmid });
  if (ctime === null ? hasLostGuests(scan, vmid) : !tasks.isFromLastGuest(vmid, node, ctime)) return unknown;
  if (owner === undefined) {
    const deletion = tasks.deletionOf(vmid);
    if (deletion === undefined) return reasons.notDeleted.message({ vmid });
    if (!(await probe.isVmidFree(vmid))) return reasons.guestsHidden.message();
    // Proxmox deletes a guest's disks on its own node. An undated disk that is still there was not the guest's.
    const isGuests =
      ctime === null ? deletion.node !== node && !wasRestored(scan, vmid) : ctime <= (deletion.endtime ?? 0);
    return isGuests ? null : unknown;
  }
  if (owner.node !== node && (await mayHoldNewestData(scan, disk, owner, isReplica)))
    return reasons.mayBeNewest.message({ guest: guestLabel(owner) });
  if (ctime === null && owner.node === node)
    return reasons.adoptFirst.message({
      vmid,
      command: owner.kind === 'lxc' ? 'pct rescan' : 'qm disk rescan',
    });
  if (ctime === null) return isReplica && !wasRestored(scan, vmid) ? null : unknown;
  return !isReplica && scan.nowMs / 1000 - ctime < minLeftoverAgeSeconds ? reasons.recent.message() : null;
}

/** Whether a job keeps failing because this replica has no common snapshot, so that only its deletion lets the job sync. */
async function blocksItsJob(
  { probe, facts, node: target }: StorageScan,
  { vmid, volid }: Disk,
): Promise<boolean> {
  const node = facts.guests.get(vmid)?.node;
  const job = node == null ? undefined : await findJob(probe.api, { node, vmid }, target);
  if (job?.error == null || job.pid !== null || job.disable) return false;
  return hasDiverged({ error: job.error }) && job.error.split(/[\s,]+/).includes(volid);
}

function wasRestored({ tasks }: StorageScan, vmid: number): boolean {
  return tasks.of(vmid).some(({ type }) => type.endsWith('restore'));
}

/** Disks of other guests that vanished without a deletion suggest that the pool is from an earlier installation. */
function hasLostGuests({ volumes, facts, tasks }: StorageScan, exceptVmid: number): boolean {
  return volumes
    .filter(isDisk)
    .some(
      ({ vmid }) =>
        vmid !== null &&
        vmid !== exceptVmid &&
        !facts.guests.has(vmid) &&
        tasks.deletionOf(vmid) === undefined,
    );
}

/** A guest that has left this node without a migration, or that lacks the disk on its own node, may need this copy. */
async function mayHoldNewestData(
  scan: StorageScan,
  { vmid, volid, size }: Disk,
  owner: GuestFacts,
  isReplica: boolean,
): Promise<boolean> {
  const { probe, node, storage } = scan;
  if (holdsNewerData(probe.api.knownReplication?.() ?? noReplication, vmid, node)) return true;
  const [last] = scan.tasks
    .of(vmid)
    .filter((task) => task.node === node)
    .sort((a, b) => (b.endtime ?? 0) - (a.endtime ?? 0));
  if (last !== undefined && !(last.type.endsWith('migrate') && hasTaskSucceeded(last))) return true;
  if (!isReplica) return false;
  const source = scan.facts.storages.find(
    (row) => row.node === owner.node && row.storage === storage.storage,
  );
  if (source?.available !== true || (await probe.hasPoolFailed(source))) return true;
  return (
    (await scan.volumesOn(source.node, source.storage))?.some(
      (row) => row.volid === volid && row.size === size,
    ) !== true
  );
}
