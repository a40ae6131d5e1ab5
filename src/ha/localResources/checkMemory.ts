import { formatBytes } from '../../base/format.ts';
import { localResourceMessages as messages } from './localResourceMessages.ts';
import { finding, type PlacementFinding, type PlacementQuery } from './placementQuery.ts';

/** Checks that a guest fits into the memory of a target node. */

/** Returns the target's free memory once it runs the guest. It is negative if the guest does not fit. */
export function freeMemoryAfter({ guest, target, reserved }: PlacementQuery): number | null {
  if (target.freeMemoryBytes == null || guest.memoryBytes === null) return null;
  return target.freeMemoryBytes - (reserved?.memory(target.name) ?? 0) - (guest.memoryBytes ?? 0);
}

/**
 * Checks that the guest fits into the target's memory. The result is never a blocker, because ballooning, page sharing
 * and swap space can cover the difference.
 */
export function checkMemory(query: PlacementQuery): PlacementFinding[] {
  const { mode, guest, target } = query;
  const { name: node, maxMemoryBytes } = target;
  if (guest.memoryBytes === undefined || mode === 'migrateStopped') return [];
  const freeBytes = freeMemoryAfter(query);
  if (guest.memoryBytes === null) return [];
  if (
    mode !== 'create' &&
    guest.kind !== 'lxc' &&
    maxMemoryBytes != null &&
    guest.memoryBytes > maxMemoryBytes
  ) {
    const sizes = { memory: formatBytes(guest.memoryBytes), available: formatBytes(maxMemoryBytes) };
    return [finding('unknown', 'memory', messages.exceedsNodeMemory({ ...sizes, node }))];
  }
  return freeBytes === null || freeBytes >= 0
    ? []
    : [finding('warning', 'memory', messages.insufficientMemory({ node, size: formatBytes(-freeBytes) }))];
}
