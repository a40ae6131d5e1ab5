import type { Guest } from '../../contract/model/guests/guest.ts';
import type { GuestBackups } from '../../contract/model/guests/guestFacts.ts';
import type { ProfileDisk } from '../../contract/model/guests/guestProfile.ts';
import { isReplicaOlderThan, newestUsableReplica } from '../../contract/model/replicationOf.ts';
import type { ReplicationJob } from '../../contract/model/storage/replicationJob.ts';
import { disksOnlyInReplica } from '../backups/backupDisks.ts';
import type { ClusterEntry, FleetModel } from '../fleet/fleetModel.ts';
import { isIsolated } from '../states/nodeStates.ts';

/** Chooses how to get back a guest whose node is offline, and that HA will not restart. */

/** A backup that may bring the guest back. */
export interface RecoveryBackup {
  readonly storage: string;
  readonly timeMs: number;
  /** False if it could not be compared with the guest's configuration. */
  readonly isChecked: boolean;
}

/** The guest can move to the target of a replication job. */
export interface ReplicaRecovery {
  readonly kind: 'replica';
  readonly replica: ReplicationJob;
  /** The keys of the local disks that are excluded from replication. The guest cannot start while it has them. */
  readonly excludedDisks: readonly string[];
  /** A backup that is newer than the last known sync. */
  readonly newerBackup:
    | (RecoveryBackup & { readonly lackingDisks: readonly string[]; readonly mayHaveSyncedLater: boolean })
    | null;
  /** The newest backup, if it is older than the replica, but may have the excluded disks. */
  readonly olderBackup: RecoveryBackup | null;
}

/** What to do if the guest's node does not return. */
export type Recovery =
  /** The guest may still run, so starting a copy could duplicate it. */
  | { readonly kind: 'wait'; readonly replica: ReplicationJob | null }
  /** Another node has all of its disks. */
  | { readonly kind: 'sharedDisks' }
  | ReplicaRecovery
  /** It has a local disk without a replica. `backup` is `null` if the backups are not known. */
  | { readonly kind: 'backup'; readonly backup: RecoveryBackup | null }
  /** It has a local disk, and neither a replica nor a listed backup. */
  | { readonly kind: 'noCopy'; readonly hasAllBackups: boolean }
  /** It has no replica, and the location of its disks is not known. */
  | { readonly kind: 'unknownDisks' };

/** Returns the recovery that loses the least data. `backups` is `null` until they have been read. */
export function chooseRecovery(
  model: FleetModel,
  { id, record }: ClusterEntry,
  guest: Guest,
  backups: GuestBackups | null,
): Recovery {
  const node = guest.node ?? '';
  const isOnline = (name: string): boolean => !model.isOffline(id, name);
  const replica = newestUsableReplica(record, guest.vmid, isOnline) ?? null;
  if (isIsolated(model.node(model.nodeId(id, node)))) return { kind: 'wait', replica: null };
  if (model.staleReason(id) !== null) return { kind: 'wait', replica };
  const disks = backups?.coverage?.profile?.disks ?? [];
  const localDisks = disks.filter(
    ({ storage }) => storage !== null && model.storage(model.storageId(id, storage, node)) !== undefined,
  );
  const isElsewhere = ({ storage }: ProfileDisk): boolean => {
    const shared = storage === null ? undefined : model.storage(model.storageId(id, storage, null));
    return shared?.nodes.some((name) => isOnline(name) && !shared.unresponsiveNodes.includes(name)) === true;
  };
  if (disks.length > 0 && disks.every(isElsewhere)) return { kind: 'sharedDisks' };
  if (replica !== null) return fromReplica(replica, localDisks, backups);
  if (backups === null || localDisks.length === 0) return { kind: 'unknownDisks' };
  const backup = newestBackup(backups, 0);
  return backup !== null || backups.backups === null || backups.isHidden === true
    ? { kind: 'backup', backup }
    : { kind: 'noCopy', hasAllBackups: backups.hasAllBackups === true };
}

function fromReplica(
  replica: ReplicationJob,
  localDisks: readonly ProfileDisk[],
  backups: GuestBackups | null,
): ReplicaRecovery {
  const excluded = localDisks.filter(({ isReplicated }) => !isReplicated);
  const newer = newestBackup(backups, replica.lastSyncMs ?? Number.POSITIVE_INFINITY);
  const needsOlder = newer === null && excluded.some(({ isBackedUp }) => isBackedUp);
  return {
    kind: 'replica',
    replica,
    excludedDisks: excluded.map(({ key }) => key),
    newerBackup: newer && {
      ...newer,
      lackingDisks: backups?.coverage ? disksOnlyInReplica(backups.coverage, newer.storage, replica) : [],
      mayHaveSyncedLater: !isReplicaOlderThan(replica, newer.timeMs),
    },
    olderBackup: needsOlder ? newestBackup(backups, 0) : null,
  };
}

/** Prefers a usable backup. None can be compared with a configuration that was not read before the node failed. */
function newestBackup(backups: GuestBackups | null, afterMs: number): RecoveryBackup | null {
  const newer = (backups?.backups ?? [])
    .map(({ storage, takenAtSeconds, verdict }) => ({
      storage,
      timeMs: (takenAtSeconds ?? 0) * 1000,
      verdict,
    }))
    .filter(({ timeMs }) => timeMs > afterMs);
  const found =
    newer.find(({ verdict }) => verdict === 'usable') ??
    newer.find(({ verdict = 'unknown' }) => verdict === 'unknown');
  if (found === undefined) return null;
  return { storage: found.storage, timeMs: found.timeMs, isChecked: found.verdict === 'usable' };
}
