import { isThinType } from '../../../base/storageCapabilities.ts';
import type { Thresholds } from '../thresholds.ts';
import { levelsOf, usageLevel } from '../usageLevel.ts';
import type { ClusterStorage } from './storage.ts';
import { zfsPoolCondition } from './zfsPoolCondition.ts';

/** Determines whether a storage puts guests at risk. */

/**
 * Returns the usage that thresholds apply to. The size of a ZFS storage is its own data plus the pool's free space, so
 * its own usage can stay low while other datasets fill the pool.
 */
export function fullnessOf({ usedRatio, poolUsedRatio }: ClusterStorage): number | null {
  return poolUsedRatio ?? usedRatio;
}

/** Returns whether the ZFS pool or thin pool of a storage serves no I/O. */
export function hasFailedPool({ poolHealth, hasThinPoolFailed }: ClusterStorage): boolean {
  return hasThinPoolFailed === true || zfsPoolCondition(poolHealth) === 'failed';
}

/** Returns whether a storage is nearly full. Returns `false` if its usage was not reported. */
export function isNearlyFull(storage: ClusterStorage, thresholds: Thresholds): boolean {
  return usageLevel(fullnessOf(storage), levelsOf(storage, 'storage', thresholds)) !== null;
}

/** Returns whether a storage can hold guest disks. That is assumed if its content types were not reported. */
export function mayHoldDisks({ content }: Pick<ClusterStorage, 'content'>): boolean {
  return content.length === 0 || content.includes('images') || content.includes('rootdir');
}

/** Returns whether a storage is thick-provisioned, like LVM, so that existing VM disks cannot run out of space. */
export function isPreallocated({ type, isThick }: ClusterStorage): boolean {
  return type === 'lvm' || isThick === true;
}

/** Returns which guests can no longer write when a storage is full. ZFS never reserves space for containers. */
export function guestsAtRiskWhenFull(storage: ClusterStorage): 'all' | 'containers' | 'none' {
  if (!isPreallocated(storage)) return 'all';
  return isThinType(storage, 'lxc') ? 'containers' : 'none';
}

/** Returns whether the ZFS pool of a storage is unhealthy, or the metadata of its thin pool is nearly full. */
export function hasPoolProblem(storage: ClusterStorage, thresholds: Thresholds): boolean {
  return (
    zfsPoolCondition(storage.poolHealth) === 'degraded' ||
    hasFailedPool(storage) ||
    usageLevel(storage.metadataRatio, levelsOf(storage, 'metadata', thresholds)) !== null
  );
}

/**
 * Returns the nodes whose guests are at risk: all of the storage's nodes if it may fill up or its pool has a
 * problem, otherwise those where it is unavailable.
 */
export function nodesAtRisk(storage: ClusterStorage, thresholds: Thresholds): readonly string[] {
  if (!mayHoldDisks(storage)) return [];
  const mayFillUp = isNearlyFull(storage, thresholds) && guestsAtRiskWhenFull(storage) !== 'none';
  return mayFillUp || hasPoolProblem(storage, thresholds) ? storage.nodes : storage.unresponsiveNodes;
}

/** The fields of a storage that determine its free space. */
export type StorageSpace = Pick<ClusterStorage, 'usedRatio' | 'maxBytes' | 'reservedBytes'>;

/** Returns the space that is available for new data, or `null` if the usage was not reported. */
export function freeBytesOf({ usedRatio, maxBytes, reservedBytes = 0 }: StorageSpace): number | null {
  return maxBytes === null || usedRatio === null
    ? null
    : Math.max(0, maxBytes * (1 - usedRatio) - reservedBytes);
}
