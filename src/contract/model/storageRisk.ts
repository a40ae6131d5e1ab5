import type { ClusterStorage } from './storage.ts';

/** Determines whether a storage puts guests at risk. */

/** The usage ratio from which a storage counts as nearly full. */
export const storageWarnRatio = 0.9;

/** Returns whether a storage is nearly full. Returns `false` if its usage was not reported. */
export function isNearlyFull({ usedRatio }: ClusterStorage): boolean {
  return usedRatio !== null && usedRatio >= storageWarnRatio;
}

/** Returns whether a storage can hold guest disks. That is assumed if its content types were not reported. */
export function mayHoldDisks({ content }: ClusterStorage): boolean {
  return content.length === 0 || content.includes('images') || content.includes('rootdir');
}

/**
 * Returns the nodes whose guests are at risk: all of the storage's nodes if it is nearly full, otherwise those where
 * it is unavailable.
 */
export function nodesAtRisk(storage: ClusterStorage): readonly string[] {
  if (!mayHoldDisks(storage)) return [];
  return isNearlyFull(storage) ? storage.nodes : storage.silentNodes;
}
