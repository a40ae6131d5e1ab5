import { usedMemoryBytes } from '../../contract/model/nodeMemory.ts';
import type { RecoveryPlan } from '../../contract/operate/recovery.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';

/** Chooses the cluster that Recover Guests preselects. */

const maxCandidates = 4;

/** Returns the other clusters of the source's server. */
export function otherClusters(model: FleetModel, source: ClusterEntry): ClusterEntry[] {
  return model
    .clusters()
    .filter(({ id, connection }) => connection.id === source.connection.id && id !== source.id);
}

/**
 * Returns the key of the reachable cluster that can take the most guests. A tie goes to the one with the most free
 * memory. Returns `undefined` if there is no such cluster, or if the source has been reinstalled.
 *
 * @param planFor plans the recovery on a cluster. It is called only for the few with the most free memory.
 */
export async function proposeTarget(
  model: FleetModel,
  source: ClusterEntry,
  planFor: (target: string) => Promise<RecoveryPlan>,
): Promise<string | undefined> {
  const isReinstalled =
    model.index(source.id).ids.guest.size === 0 || Boolean(source.record.checks?.lostGuests?.length);
  if (model.staleReason(source.id) === null && isReinstalled) return undefined;
  const keys = otherClusters(model, source)
    .filter(({ id }) => model.staleReason(id) === null)
    .sort((a, b) => freeMemoryBytes(model, b) - freeMemoryBytes(model, a))
    .slice(0, maxCandidates)
    .map(({ record }) => record.key);
  if (keys.length < 2) return keys[0];
  const counts = await Promise.all(
    keys.map((key) =>
      planFor(key).then(
        ({ guests }) => guests.filter(({ status }) => status !== 'blocked' && status !== 'skipped').length,
        // A plan that timed out was probably reading backups, so it ranks above one that blocks every guest.
        () => 0.5,
      ),
    ),
  );
  return keys[counts.indexOf(Math.max(...counts))];
}

function freeMemoryBytes(model: FleetModel, { id }: ClusterEntry): number {
  return [...model.index(id).ids.node]
    .flatMap((nodeId) => model.node(nodeId) ?? [])
    .filter(({ online }) => online === true)
    .reduce((sum, node) => sum + (node.maxMemoryBytes ?? 0) - (usedMemoryBytes(node) ?? 0), 0);
}
