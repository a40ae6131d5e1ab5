import type { Replica } from '../../contract/model/storage/replication.ts';
import { isLocalDisk, replicableTypes } from '../../ha/localResources/checkReplicas.ts';
import { LocalResourceChecker } from '../../ha/localResources/localResourceChecker.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { sidOf } from '../../ha/prediction/guestIds.ts';

/** Returns a new job as it will be once its first sync has finished. */
export function plannedReplica(target: string, nowMs: number): Replica {
  return { jobId: '', target, isEnabled: true, isReported: true, lastSyncMs: nowMs, failCount: 0 };
}

/** Returns those of these nodes on which a guest cannot start after a failure, but could once it is replicated there. */
export function findReplicationTargets(
  snapshot: ClusterSnapshot,
  vmid: number,
  nodes: readonly string[],
): string[] {
  const guest = snapshot.guests.find((candidate) => candidate.vmid === vmid);
  const resources = guest?.localResources;
  if (guest === undefined || guest.kind === 'unknown' || resources?.replicas == null) return [];
  const { replicas } = resources;
  const local = resources.storages.filter(isLocalDisk);
  const isZfs = (name: string): boolean =>
    snapshot.storages?.some((storage) => storage.name === name && replicableTypes.has(storage.type ?? '')) ===
    true;
  if (local.length === 0 || !local.every(({ name }) => isZfs(name))) return [];
  const sid = sidOf({ kind: guest.kind, vmid });
  return nodes.filter((node) => {
    if (node === guest.node || replicas.some(({ target }) => target === node)) return false;
    const localResources = {
      ...resources,
      replicas: [...replicas, plannedReplica(node, resources.readAtMs)],
    };
    const checker = new LocalResourceChecker({ ...snapshot, guests: [{ ...guest, localResources }] });
    return checker.start(sid, node).isPossible === true;
  });
}
