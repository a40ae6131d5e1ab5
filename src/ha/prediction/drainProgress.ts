import type { Cluster } from '../../contract/model/cluster.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import { LocalResourceChecker } from '../localResources/localResourceChecker.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { isActive, isInMaintenance, isMigrating } from './maintenanceState.ts';
import { simulateDrain } from './simulateRounds.ts';

/** Reports how far a node in maintenance has been drained. */

/**
 * Returns whether the HA manager status is current. It is the only source of a resource's original node, and is
 * polled while a node is in maintenance.
 */
export function isManagerStatusCurrent({ sections }: Pick<Cluster, 'sections'>): boolean {
  const { managerStatus, haStatus } = sections;
  return (
    managerStatus.state === 'read' &&
    managerStatus.readAtMs !== null &&
    managerStatus.readAtMs >= (haStatus.readAtMs ?? Number.POSITIVE_INFINITY)
  );
}

/** Returns the drain progress of a node in maintenance. Counts that were not reported are `null`. */
export function drainProgress(snapshot: ClusterSnapshot, name: string): DrainProgress {
  const unknownCounts = { remainingCount: null, migratingCount: null, stuckCount: null, movedCount: null };
  const node = snapshot.nodes.find((candidate) => candidate.name === name);
  if (node === undefined) return { state: 'unknown', ...unknownCounts };
  const inMaintenance = snapshot.cluster.mode === 'standalone' ? false : isInMaintenance(node);
  if (inMaintenance !== true)
    return { state: inMaintenance === false ? 'inUse' : 'unknown', ...unknownCounts };
  const resourcesOnNode = snapshot.resources.filter((resource) => resource.node === name);
  const isReported = snapshot.resources.every(
    (resource) => resource.node !== null && (resource.node !== name || isActive(resource) !== null),
  );
  const remaining = resourcesOnNode.filter((resource) => isActive(resource) === true);
  const counts = {
    remainingCount: isReported ? remaining.length : null,
    migratingCount: remaining.filter(isMigrating).length,
    stuckCount: node.online === true && remaining.length > 0 ? countStuck(snapshot, name, remaining) : 0,
    movedCount: isManagerStatusCurrent(snapshot.cluster)
      ? snapshot.resources.filter(
          ({ maintenanceNode, node: currentNode }) =>
            maintenanceNode === name && currentNode !== null && currentNode !== name,
        ).length
      : null,
  };
  if (node.online === null) return { state: 'unknown', ...counts };
  if (!node.online)
    return { state: remaining.length > 0 ? 'failed' : isReported ? 'poweredOff' : 'unknown', ...counts };
  return { state: remaining.length > 0 ? 'draining' : isReported ? 'drained' : 'unknown', ...counts };
}

/** Counts the resources that have no other eligible node or cannot migrate because of local disks or devices. */
function countStuck(snapshot: ClusterSnapshot, name: string, remaining: readonly HaResource[]): number {
  const { round } = simulateDrain(snapshot, name);
  const localResources = new LocalResourceChecker(snapshot);
  return remaining.filter((resource) => {
    const to = round.records[resource.sid]?.node;
    if (isMigrating(resource) || to === undefined) return false;
    return to === name || localResources.move(resource.sid, to).isPossible === false;
  }).length;
}
