import type { ClusterNode } from '../../contract/model/node.ts';
import { hasUnknownZfsCache, usedMemoryBytes } from '../../contract/model/nodeMemory.ts';
import type { Thresholds } from '../../contract/model/thresholds.ts';
import { levelsOf, usageLevel } from '../../contract/model/usageLevel.ts';

/** Evaluates the CPU and memory usage of a node. */

type Level = ReturnType<typeof usageLevel>;

/** Returns the level that a node's CPU usage has reached. */
export function cpuLevelOf(node: ClusterNode, thresholds: Thresholds): Level {
  return usageLevel(node.cpuRatio, levelsOf(node, 'cpu', thresholds));
}

/** Returns the level that a node's memory usage has reached. */
export function memoryLevelOf(node: ClusterNode, thresholds: Thresholds): Level {
  const usedBytes = usedMemoryBytes(node);
  const ratio = usedBytes === null || !node.maxMemoryBytes ? null : usedBytes / node.maxMemoryBytes;
  const levels = levelsOf(node, 'memory', thresholds);
  // The usage may consist mostly of a ZFS cache that shrinks on demand.
  return usageLevel(ratio, hasUnknownZfsCache(node) ? { ...levels, critical: null } : levels);
}
