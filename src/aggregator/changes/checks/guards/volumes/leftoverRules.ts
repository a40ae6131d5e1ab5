import type { Message } from '../../../../../base/messageCatalog.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { holdsNewerData, noReplication } from '../../../../../contract/model/replicationOf.ts';
import { hasDiverged } from '../../../../../contract/model/storage/replicationError.ts';
import type { PveVolume } from '../../../../../pve/storageRecords.ts';
import { attempts } from '../../../../collect/tasks/lifecycleTasks.ts';
import { hasTaskSucceeded } from '../../../../collect/tasks/taskTypes.ts';
import type { GuestFacts } from '../../../facts/cluster/clusterFacts.ts';
import type { Task } from '../../../facts/cluster/taskHistory.ts';
import { findJob } from '../../replication/guestJobs.ts';
import { firstRefusal, type Rules } from '../rules.ts';
import { keepReasons as reasons } from './spaceScanMessages.ts';
import type { StorageScan } from './storageScan.ts';
import { type Disk, findUnseenUse, isDisk, listsAllDisks } from './volumeUsers.ts';

/** `qm disk import` and `pvesm alloc` create a volume without a task or a lock. */
const minLeftoverAgeSeconds = 24 * 3_600;

const generatedName =
  /[:/](?:vm|base|subvol|basevol)-\d+-(?:disk-\d+|cloudinit|state-[\w-]+|fleece-\d+)(?:\.\w+)?$/;

interface Leftover extends Disk {
  readonly scan: StorageScan;
  /** The guest that has its VMID now. */
  readonly owner: GuestFacts | undefined;
  /** Whether that guest uses a volume of this name on another node. */
  readonly isReplica: boolean;
  readonly deletion: Task | undefined;
  readonly wasRestored: boolean;
}

/** Why a disk that no guest on its node refers to is kept. ZFS reports no `ctime`. */
export const leftoverRules = {
  sharedStorage: ({ scan }) => scan.isShared && reasons.sharedStorage.message(),
  unseenUse: (disk) => findUnseenUse(disk.scan, disk, false),
  customName: ({ volid }) => !generatedName.test(volid) && reasons.customName.message(),
  async replicated({ scan, owner, ...disk }) {
    const job = (await scan.probe.replicationJobs()).find(
      ({ guest, target }) => guest === disk.vmid && (target === scan.node || target === owner?.node),
    );
    const isMaintained = job && scan.storage.type === 'zfspool' && !(await blocksItsJob(scan, disk));
    return isMaintained && reasons.replicated.message({ job: job.id });
  },
  olderThanGuest: ({ scan: { tasks, node }, vmid, ctime }) =>
    ctime !== null && !tasks.isFromLastGuest(vmid, node, ctime) && reasons.originUnknown.message({ vmid }),
  besideLostGuests: async ({ scan, vmid, ctime }) =>
    ctime === null && (await mayHaveLostGuests(scan, vmid)) && reasons.originUnknown.message({ vmid }),
  notDeleted: ({ owner, deletion, vmid }) => !owner && !deletion && reasons.notDeleted.message({ vmid }),
  ownerHidden: async ({ scan, owner, vmid }) =>
    !owner && !(await scan.probe.isVmidFree(vmid)) && reasons.guestsHidden.message(),
  // Proxmox deletes a guest's disks on its own node. An undated disk that is still there was not the guest's.
  notOfDeletedGuest: ({ scan, owner, deletion, vmid, ctime, wasRestored }) =>
    !owner &&
    (ctime === null ? deletion?.node === scan.node || wasRestored : ctime > (deletion?.endtime ?? 0)) &&
    reasons.originUnknown.message({ vmid }),
  leftBehind: ({ scan, owner }) =>
    owner &&
    hasLeftWithoutMigration(scan, owner) &&
    reasons.mayBeNewest.message({ guest: guestLabel(owner) }),
  originalMissing: async ({ scan, owner, isReplica, ...disk }) =>
    owner &&
    isReplica &&
    !(await hasOriginal(scan, disk, owner)) &&
    reasons.mayBeNewest.message({ guest: guestLabel(owner) }),
  adoptFirst: ({ scan, owner, vmid, ctime }) =>
    ctime === null &&
    owner?.node === scan.node &&
    reasons.adoptFirst.message({ vmid, command: owner.kind === 'lxc' ? 'pct rescan' : 'qm disk rescan' }),
  notOfCurrentGuest: ({ owner, vmid, ctime, isReplica, wasRestored }) =>
    owner && ctime === null && (!isReplica || wasRestored) && reasons.originUnknown.message({ vmid }),
  recent({ scan, owner, ctime, isReplica }) {
    const isRecent = ctime !== null && scan.nowMs / 1000 - ctime < minLeftoverAgeSeconds;
    return owner && !isReplica && isRecent && reasons.recent.message();
  },
  claimed: ({ scan, vmid, ctime }) => scan.owners.findVolumeClaim(vmid, ctime),
} satisfies Rules<Leftover, Message>;

/** Applies {@link leftoverRules}. Rejects with `HttpFailure`. */
export function findLeftoverObstacle(scan: StorageScan, disk: Disk, isReplica: boolean) {
  const owner = scan.facts.guests.get(disk.vmid);
  const deletion = scan.tasks.deletionOf(disk.vmid);
  const wasRestored = scan.tasks.of(disk.vmid).some((task) => attempts(task, 'restore'));
  return firstRefusal(leftoverRules, { ...disk, scan, isReplica, owner, deletion, wasRestored });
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

/** Disks of other guests that vanished without a deletion suggest that the pool is from an earlier installation. */
async function mayHaveLostGuests(scan: StorageScan, exceptVmid: number): Promise<boolean> {
  const isLost = ({ vmid }: PveVolume): boolean =>
    vmid !== null && vmid !== exceptVmid && !scan.facts.guests.has(vmid) && !scan.tasks.deletionOf(vmid);
  return scan.volumes.filter(isDisk).some(isLost) || !(await listsAllDisks(scan));
}

function hasLeftWithoutMigration({ probe, node, tasks }: StorageScan, owner: GuestFacts): boolean {
  if (owner.node === node) return false;
  if (holdsNewerData(probe.api.knownReplication?.() ?? noReplication, owner.vmid, node)) return true;
  const [last] = tasks
    .of(owner.vmid)
    .filter((task) => task.node === node)
    .sort((a, b) => (b.endtime ?? 0) - (a.endtime ?? 0));
  return last !== undefined && !(last.type.endsWith('migrate') && hasTaskSucceeded(last));
}

/** Whether the guest's own node is known to have this disk, in a working pool. */
async function hasOriginal(scan: StorageScan, { volid, size }: Disk, { node }: GuestFacts): Promise<boolean> {
  const source = scan.facts.storages.find((row) => row.node === node && row.storage === scan.storage.storage);
  if (source?.available !== true || !(await scan.probe.isZfsPoolWorking(source))) return false;
  const originals = await scan.volumesOn(source.node, source.storage);
  return size !== null && originals?.some((row) => row.volid === volid && row.size === size) === true;
}
