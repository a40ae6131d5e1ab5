import type { ClusterStorage } from './storage.ts';
import { type Thresholds, usageLevel } from './thresholds.ts';

/** Determines whether a storage puts guests at risk. */

/** Returns whether a storage is nearly full. Returns `false` if its usage was not reported. */
export function isNearlyFull({ usedRatio }: ClusterStorage, thresholds: Thresholds): boolean {
  return usageLevel(usedRatio, thresholds.storage) !== null;
}

/** Returns whether a storage can hold guest disks. That is assumed if its content types were not reported. */
export function mayHoldDisks({ content }: ClusterStorage): boolean {
  return content.length === 0 || content.includes('images') || content.includes('rootdir');
}

/**
 * Returns the nodes whose guests are at risk: all of the storage's nodes if it is nearly full, otherwise those where
 * it is unavailable.
 */
export function nodesAtRisk(storage: ClusterStorage, thresholds: Thresholds): readonly string[] {
  if (!mayHoldDisks(storage)) return [];
  return isNearlyFull(storage, thresholds) ? storage.nodes : storage.silentNodes;
}
