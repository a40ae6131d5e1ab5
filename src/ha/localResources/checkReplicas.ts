import { formatDuration } from '../../base/format.ts';
import { storageOfVolume } from '../../base/volumeId.ts';
import type { GuestStorage } from '../../contract/model/guests/guestLocalResources.ts';
import type { Replica } from '../../contract/model/storage/replication.ts';
import { hasDiverged, isLastingFailure } from '../../contract/model/storage/replicationError.ts';
import { localResourceMessages as messages } from './localResourceMessages.ts';
import { finding, type PlacementFinding, type PlacementNode, type PlacementQuery } from './placementQuery.ts';

/** Checks that a target node has replicas of a guest's local disks, and estimates the data loss. */

/** The storage types that Proxmox can replicate. */
export const replicableTypes: ReadonlySet<string> = new Set(['zfspool']);

/**
 * For a recovery after a node failure, checks that the target has a complete replica of every local disk, and reports
 * the expected data loss.
 */
export function checkReplicas(query: PlacementQuery): PlacementFinding[] {
  if (query.mode === 'migrate') return checkReplicationTarget(query);
  if (query.mode !== 'recover') return [];
  const local = (query.guest.requirements?.storages ?? []).filter(isLocalDisk);
  if (local.length === 0) return [];
  const problems = local.flatMap((storage) => checkStorageReplica(storage, query) ?? []);
  if (problems.length > 0) return problems;
  const storages = local.map(({ name }) => name).join(', ');
  const lossMs = dataLossMs(query);
  const text =
    lossMs === null
      ? messages.startsFromReplica({ storages })
      : messages.startsFromReplicaWithAge({ storages, age: formatDuration(Math.max(60_000, lossMs)) });
  return [finding('note', 'replica', text)];
}

/** A ZFS pool that refuses writes can still report a little free space. */
const minReplicaFreeBytes = 64 * 1024 ** 2;

/** Checks that the target has room for the last sync of a migration, and for the guest's writes to its replicas. */
export function checkReplicaSpace(query: PlacementQuery): PlacementFinding[] {
  const { mode, guest, target } = query;
  if (mode === 'create') return [];
  return (guest.requirements?.storages ?? [])
    .filter((storage) => isLocalDisk(storage) && isReplicatedTo(storage, query))
    .flatMap(({ name }) => {
      const freeBytes = target.storages?.find((storage) => storage.name === name)?.freeBytes;
      return freeBytes != null && freeBytes < minReplicaFreeBytes
        ? finding(
            'unknown',
            'storageSpace',
            messages.replicaStorageFull({ storage: name, node: target.name }),
          )
        : [];
    });
}

/**
 * Returns the time between the last replication to the target and the failure, rounded to minutes. `null` if the guest
 * has no local disks, or if a time is unknown.
 */
export function dataLossMs(query: PlacementQuery): number | null {
  const { guest, failedAtMs } = query;
  const lastSyncMs = replicaOnTarget(query)?.lastSyncMs;
  if (lastSyncMs == null || failedAtMs == null || guest.requirements?.storages?.some(isLocalDisk) !== true)
    return null;
  return Math.max(0, Math.round((failedAtMs - lastSyncMs) / 60_000) * 60_000);
}

/** Returns whether a guest has data on a storage that is not shared. */
export function isLocalDisk({ shared, use }: GuestStorage): boolean {
  return shared === false && (use === 'disk' || use === 'unknown');
}

/** Returns whether the target has a completed copy of all of the guest's disks on a storage. */
export function isReplicatedTo(storage: GuestStorage, query: PlacementQuery): boolean {
  return checkStorageReplica(storage, query) === null;
}

/** Returns the guest's replication job to the target. Proxmox allows only one. */
export function replicaOnTarget({ guest, target }: PlacementQuery) {
  return guest.requirements?.replicas?.find((replica) => replica.target === target.name);
}

/** Returns why the target may lack a copy of the guest's disks on a storage, or `null` if it has one. */
function checkStorageReplica(
  { name, skipsReplication }: GuestStorage,
  query: PlacementQuery,
): PlacementFinding | null {
  const { guest, source, target } = query;
  const targetParams = { storage: name, node: target.name };
  const sourceParams = { storage: name, node: source?.name ?? messages.unknownSourceNode() };
  const type = target.storages?.find((storage) => storage.name === name)?.type ?? null;
  if (type !== null && !replicableTypes.has(type))
    return finding('blocker', 'replica', messages.diskOnlyOnSource(sourceParams));
  const replica = replicaOnTarget(query);
  if (guest.requirements?.replicas != null && replica === undefined)
    return finding('blocker', 'replica', messages.diskOnlyOnSource(sourceParams));
  if (skipsReplication === true)
    return finding('blocker', 'replica', messages.diskNotReplicated(sourceParams));
  const hasVolumes = replica?.hasVolumes?.[name];
  const hasNeverSynced = replica?.isReported === true && replica.lastSyncMs === null;
  if (hasNeverSynced && hasDiverged(replica) && hasVolumes !== false)
    return finding('unknown', 'replica', messages.replicaDiverged(targetParams));
  // A job forgets its last sync when HA recovers the guest, but the old volumes remain.
  if (hasNeverSynced)
    return hasVolumes === true
      ? finding('unknown', 'replica', messages.replicaAgeUnknown(targetParams))
      : finding('blocker', 'replica', messages.replicaIncomplete(targetParams));
  if (hasVolumes === false) return finding('blocker', 'replica', messages.replicaMissing(targetParams));
  const added = replica && checkAddedVolumes(replica, name);
  if (added) return added;
  if (replica?.isReported !== true)
    return finding('unknown', 'replica', messages.replicationUnknown(targetParams));
  return hasVolumes !== true && isJobFailing(replica, target)
    ? finding('unknown', 'replica', messages.replicaUnconfirmed(targetParams))
    : null;
}

function checkAddedVolumes(
  { missingVolumes, unconfirmedVolumes, target: node }: Replica,
  storage: string,
): PlacementFinding | null {
  const isOnStorage = (volume: string): boolean => storageOfVolume(volume) === storage;
  const missing = missingVolumes?.find(isOnStorage);
  if (missing !== undefined)
    return finding('blocker', 'replica', messages.volumeNotReplicated({ volume: missing, node }));
  const volume = unconfirmedVolumes?.find(isOnStorage);
  return volume === undefined
    ? null
    : finding('unknown', 'replica', messages.volumeUnconfirmed({ volume, node }));
}

/** Proxmox retries a failed job after five minutes. After ten, an alarm reports it. */
const maxRetrySeconds = 10 * 60;

/** Returns whether a job's last attempt failed, unless it only could not connect to a target that has just restarted. */
export function isJobFailing(job: Replica, { uptimeSeconds }: PlacementNode): boolean {
  if (!job.failCount) return false;
  const hasRestarted = uptimeSeconds != null && uptimeSeconds < maxRetrySeconds;
  return isLastingFailure(job) || !(hasRestarted && /exit code 255|ssh: connect/.test(job.error ?? ''));
}

/** Proxmox migrates a running VM that has any replication job, even a disabled one, only to the target of a job. */
function checkReplicationTarget(query: PlacementQuery): PlacementFinding[] {
  const { guest, target } = query;
  return guest.kind === 'qemu' && guest.requirements?.replicas?.length && replicaOnTarget(query) === undefined
    ? [finding('blocker', 'replica', messages.notReplicationTarget({ node: target.name }))]
    : [];
}
