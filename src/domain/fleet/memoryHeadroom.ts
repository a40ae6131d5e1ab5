import { usedMemoryBytes } from '../../contract/model/nodeMemory.ts';
import { missingPrivilegeFor } from '../../ha/checks/missingPrivileges.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { isNodeOffline } from '../states/nodeStates.ts';
import type { Usage } from './clusterCapacity.ts';
import type { FleetModel } from './fleetModel.ts';

/** Computes a cluster's allocated memory, and the free memory that would remain after a node failure. */

function onlineNodes(model: FleetModel, clusterId: string) {
  return [...model.index(clusterId).ids.node]
    .flatMap((id) => model.node(id) ?? [])
    .filter((node) => isNodeOffline(node) !== true);
}

/**
 * Returns the memory that is configured for a node's guests that are not stopped, or `null` if the list is incomplete
 * or stale.
 */
export function allocatedMemoryBytes(model: FleetModel, clusterId: string, node: string): number | null {
  const cluster = model.cluster(clusterId);
  if (cluster === undefined || missingPrivilegeFor(cluster, 'guests') !== null) return null;
  const { state, droppedRows } = cluster.sections.resources;
  if (state !== 'read' || droppedRows > 0 || model.staleReason(clusterId) !== null) return null;
  let total = 0;
  for (const id of model.index(clusterId).guestsOn(node)) {
    const guest = model.guest(id);
    if (guest === undefined || guest.template || guest.status === 'stopped') continue;
    if (guest.maxMemoryBytes === null || guest.status === null || guest.status === 'unknown') return null;
    total += guest.maxMemoryBytes;
  }
  return total;
}

/** Returns the allocated and the physical memory of the online nodes, or `null` if a value is missing. */
export function memoryAllocation(model: FleetModel, clusterId: string): Usage | null {
  let used = 0;
  let max = 0;
  for (const { name, maxMemoryBytes } of onlineNodes(model, clusterId)) {
    const allocated = allocatedMemoryBytes(model, clusterId, name);
    if (allocated === null || maxMemoryBytes === null) return null;
    used += allocated;
    max += maxMemoryBytes;
  }
  return max === 0 ? null : { used, max };
}

/** The free memory that would remain after the worst failure of one node. */
export interface MemoryHeadroom {
  /** Negative if the other nodes cannot take over the load. */
  readonly bytes: number;
  readonly node: string;
}

/**
 * Returns the N+1 headroom: the free memory of the other nodes, minus the used memory of the node that fails. A node in
 * maintenance mode takes over nothing. Returns `null` if a value is missing.
 */
export function memoryHeadroom(model: FleetModel, clusterId: string): MemoryHeadroom | null {
  const loads: { node: string; used: number; free: number }[] = [];
  for (const node of onlineNodes(model, clusterId)) {
    const used = usedMemoryBytes(node);
    if (used === null || node.maxMemoryBytes === null) return null;
    loads.push({
      node: node.name,
      used,
      free: isInMaintenance(node) === true ? 0 : node.maxMemoryBytes - used,
    });
  }
  const totalFree = loads.reduce((sum, { free }) => sum + free, 0);
  const results = loads.map(({ node, used, free }) => ({ node, bytes: totalFree - free - used }));
  return results.sort((a, b) => a.bytes - b.bytes || (a.node < b.node ? -1 : 1))[0] ?? null;
}
