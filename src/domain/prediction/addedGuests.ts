import type { WhatIf } from '../../contract/model/whatIf.ts';
import { expectedMemoryBytes } from '../../ha/localResources/expectedMemory.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { sidOf } from '../../ha/prediction/guestIds.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';

/** Predicts whether additional guests fit into the memory of the nodes that remain after a failure. */

export interface AddedGuests {
  readonly count: number;
  /** The memory of each guest. */
  readonly memoryBytes: number;
}

export interface AddedGuestsFit {
  /** How many guests of this size fit next to the memory that is in use. */
  readonly maxCount: number;
  /** How many fit if every running VM uses all of its memory. */
  readonly maxCountByAllocation: number;
  /** The guests that fit, each on the node with the most free memory. */
  readonly countByNode: ReadonlyMap<string, number>;
}

/**
 * Places guests on the remaining nodes. A guest cannot span nodes, and a node in maintenance mode takes none. Returns
 * `null` if the memory of a node or a guest is unknown.
 */
export function fitAddedGuests(
  snapshot: ClusterSnapshot,
  { targets, resources }: Pick<WhatIf, 'targets' | 'resources'>,
  { count, memoryBytes }: AddedGuests,
): AddedGuestsFit | null {
  const allocated = allocatedBytesByNode(snapshot, resources);
  const nodes: { name: string; freeBytes: number; unallocatedBytes: number }[] = [];
  for (const { node: name, afterBytes, maxBytes } of targets) {
    if (snapshot.nodes.some((node) => node.name === name && isInMaintenance(node) === true)) continue;
    const allocatedBytes = allocated.get(name) ?? 0;
    if (afterBytes === null || maxBytes === null || Number.isNaN(allocatedBytes)) return null;
    const freeBytes = maxBytes - afterBytes;
    nodes.push({ name, freeBytes, unallocatedBytes: Math.min(freeBytes, maxBytes - allocatedBytes) });
  }
  const countIn = (key: 'freeBytes' | 'unallocatedBytes'): number =>
    nodes.reduce((sum, node) => sum + Math.max(0, Math.floor(node[key] / memoryBytes)), 0);
  const maxCount = countIn('freeBytes');
  const maxCountByAllocation = countIn('unallocatedBytes');
  const countByNode = new Map<string, number>();
  for (let placed = 0; placed < Math.min(count, maxCount); placed += 1) {
    const emptiest = nodes.reduce((best, node) => (node.freeBytes > best.freeBytes ? node : best));
    emptiest.freeBytes -= memoryBytes;
    countByNode.set(emptiest.name, (countByNode.get(emptiest.name) ?? 0) + 1);
  }
  return { maxCount, maxCountByAllocation, countByNode };
}

/** A node's sum is NaN if the memory of one of its guests is unknown. */
function allocatedBytesByNode(
  { guests }: ClusterSnapshot,
  resources: WhatIf['resources'],
): ReadonlyMap<string, number> {
  const targets = new Map(
    resources.flatMap(({ sid, outcome, to }) =>
      outcome === 'recovers' || outcome === 'moves' ? [[sid, to] as const] : [],
    ),
  );
  const sums = new Map<string, number>();
  for (const guest of guests) {
    const node = targets.get(sidOf(guest)) ?? guest.node;
    if (node === null || guest.template || guest.status === 'stopped') continue;
    sums.set(node, (sums.get(node) ?? 0) + (expectedMemoryBytes(guest) ?? Number.NaN));
  }
  return sums;
}
