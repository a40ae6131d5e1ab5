import type { Replica } from '../../contract/model/storage/replication.ts';
import { isLocalDisk, replicableTypes } from '../../ha/localResources/checkReplicas.ts';
import { LocalResourceChecker } from '../../ha/localResources/localResourceChecker.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { sidOf } from '../../ha/prediction/guestIds.ts';

/** Returns a new job as it will be once its first sync has finished. */
export function plannedReplica(target: string, nowMs: number): Replica {
  return { jobId: '', target, isEnabled: true, isReported: true, lastSyncMs: nowMs, failCount: 0 };
}

/**
 * Whether a new replica would let a guest start on a node after a failure. Pass the node that HA selects, because it
 * chooses without regard to replicas.
 */
export function wouldReplicaHelp(snapshot: ClusterSnapshot, vmid: number, node: string): boolean {
  const guest = snapshot.guests.find((candidate) => candidate.vmid === vmid);
  const resources = guest?.localResources;
  if (guest === undefined || guest.kind === 'unknown' || resources?.replicas == null) return false;
  if (node === guest.node || resources.replicas.some(({ target }) => target === node)) return false;
  const local = resources.storages.filter(isLocalDisk);
  const isZfs = (name: string): boolean =>
    snapshot.storages?.some((storage) => storage.name === name && replicableTypes.has(storage.type ?? '')) ===
    true;
  if (local.length === 0 || !local.every(({ name }) => isZfs(name))) return false;
  const localResources = {
    ...resources,
    replicas: [...resources.replicas, plannedReplica(node, resources.readAtMs)],
  };
  const checker = new LocalResourceChecker({ ...snapshot, guests: [{ ...guest, localResources }] });
  return checker.start(sidOf({ kind: guest.kind, vmid }), node).isPossible === true;
}
