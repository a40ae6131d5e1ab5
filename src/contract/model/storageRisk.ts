import type { ClusterStorage } from './storage.ts';

/** From this share on a storage counts as running full. */
export const storageWarnRatio = 0.9;

/** Whether a storage has so little left that somebody must act; `false` when that is not reported. */
export function isRunningFull({ usedRatio }: ClusterStorage): boolean {
  return usedRatio !== null && usedRatio >= storageWarnRatio;
}

/** Whether disks of guests may lie there; they may where its content is not reported. */
export function mayHoldDisks({ content }: ClusterStorage): boolean {
  return content.length === 0 || content.includes('images') || content.includes('rootdir');
}

/** Nodes whose guests may suffer from a storage: all that have it when it runs full, else those that report nothing of it. */
export function nodesAtRisk(storage: ClusterStorage): readonly string[] {
  if (!mayHoldDisks(storage)) return [];
  return isRunningFull(storage) ? storage.nodes : storage.silentNodes;
}
