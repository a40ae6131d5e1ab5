import { disksOf, isCloudInit, unusedVolumes } from './guestDisks.ts';
import type { GuestType } from './guestType.ts';
import { storageOf, type Volume, type VolumeStore } from './volumes.ts';

/** Simulates the volumes of replication jobs. A replica has the `ctime` of its original, which stands for a common snapshot. */

/** A replication job and its status. Times are epoch seconds. */
export interface SimReplicationJob {
  readonly guest: number;
  target: string;
  /** The node that runs the job. While it is unset, a job with a `lastSync` has yet to get its initial replica. */
  source?: string;
  /** Zero before the first sync. */
  lastSync: number;
  lastTry?: number;
  failCount: number;
  /** Why the last attempt failed. */
  error?: string;
  /** While this is set, every transfer fails and logs this line. */
  fault?: string;
  isDisabled?: boolean;
  /** The log of the last run on each node. */
  logs?: Record<string, string[]>;
  /** The number in its ID. Default: its position among the jobs of its guest. */
  number?: number;
  /** The schedule, rate limit and comment, as they were sent. */
  settings?: Record<string, string>;
  /** Set while it is marked for removal. `local` keeps the replica. */
  removal?: 'full' | 'local';
  /** The scheduler's next round after an edit, in epoch milliseconds. */
  notBeforeMs?: number;
  /** Whether its snapshots on the target were destroyed. Proxmox then keeps the replica when it removes the job. */
  hasLostTargetSnapshots?: boolean;
  /** Whether the scheduler skips the job. */
  isStalled?: boolean;
}

interface ReplicatedGuest {
  readonly vmid: number;
  readonly type: GuestType;
  readonly config: ReadonlyMap<string, string>;
  readonly snapshots: ReadonlyMap<string, { readonly takenAtSeconds: number; isMissing?: boolean }>;
}

interface ReplicatingCluster {
  readonly volumes: VolumeStore;
  readonly replications: readonly SimReplicationJob[];
}

/** Proxmox replicates only the volumes that have the guest's VMID in their name. */
export function isNamedAfter(vmid: number, volid: string): boolean {
  return /[:/][a-z]+-(\d+)-[^/]*$/.exec(volid)?.[1] === String(vmid);
}

/** Returns the IDs of the volumes that a guest's jobs copy. */
export function replicatedVolids(
  { volumes }: ReplicatingCluster,
  { vmid, type, config }: ReplicatedGuest,
): string[] {
  return [
    ...disksOf(type, config).flatMap(({ volid, options }) => (options.get('replicate') === '0' ? [] : volid)),
    ...unusedVolumes(config).map(([, volid]) => volid),
  ]
    .filter((volid) => isNamedAfter(vmid, volid))
    .filter((volid) => !isCloudInit(volid) && volumes.storage(storageOf(volid))?.type === 'zfspool')
    .sort();
}

/** Copies a guest's replicated volumes to another node, and returns the originals. */
export function copyVolumes(
  cluster: ReplicatingCluster,
  guest: ReplicatedGuest,
  from: string,
  to: string,
): Volume[] {
  const originals = replicatedVolids(cluster, guest).flatMap(
    (volid) => cluster.volumes.find(from, volid) ?? [],
  );
  for (const volume of originals) cluster.volumes.put({ ...volume, node: to });
  return originals;
}

/** Deletes the replicas of the disks that a guest no longer has, as each sync does. */
export function deleteStaleReplicas(
  cluster: ReplicatingCluster,
  guest: ReplicatedGuest,
  target: string,
): void {
  const { volumes } = cluster;
  const configured = [
    ...replicatedVolids(cluster, guest),
    ...disksOf(guest.type, guest.config).map(({ volid }) => volid),
  ];
  for (const volume of volumes.listByGuest(guest.vmid))
    if (
      volume.node === target &&
      volumes.storage(volume.storage)?.type === 'zfspool' &&
      !configured.includes(volume.volid)
    )
      volumes.free(volume);
}

/** Deletes the states of a guest's jobs, which leaves their replicas. */
export function resetJobStates({ replications }: ReplicatingCluster, vmid: number): void {
  for (const job of replications.filter(({ guest }) => guest === vmid)) {
    Object.assign(job, { lastSync: 0, lastTry: 0, failCount: 0 });
    delete job.error;
  }
}

/** Reverses the job to a guest's new node. A migration takes the volumes and job states along, and a recovery neither. */
export function moveLocalVolumes(
  cluster: ReplicatingCluster,
  guest: ReplicatedGuest,
  from: string,
  to: string,
  isRecovery: boolean,
): void {
  const jobs = cluster.replications.filter((job) => job.guest === guest.vmid);
  const reversed = jobs.find(({ target }) => target === to);
  for (const job of jobs) job.source = to;
  if (reversed !== undefined) reversed.target = from;
  if (reversed !== undefined && !isRecovery) deleteStaleReplicas(cluster, guest, to);
  if (isRecovery) {
    for (const snapshot of guest.snapshots.values())
      if (reversed !== undefined && snapshot.takenAtSeconds > reversed.lastSync) snapshot.isMissing = true;
    resetJobStates(cluster, guest.vmid);
  } else cluster.volumes.moveGuest(guest.vmid, from, to, reversed && copyVolumes(cluster, guest, from, to));
}
