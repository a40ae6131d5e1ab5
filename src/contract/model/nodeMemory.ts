import type { ClusterNode } from './node.ts';

/** Separates the memory that a node needs from the ZFS cache (ARC), which Proxmox counts as used. */

type NodeMemory = Pick<ClusterNode, 'memoryBytes' | 'maxMemoryBytes' | 'zfsCacheBytes'>;

/** By default, ZFS does not shrink its cache below this share of the memory (`zfs_arc_min`). */
const minCacheRatio = 1 / 32;

/** Returns how much of the cache ZFS releases when guests need memory. Zero if its size is not reported. */
export function reclaimableCacheBytes({ memoryBytes, maxMemoryBytes, zfsCacheBytes }: NodeMemory): number {
  const cacheBytes = Math.min(zfsCacheBytes ?? 0, memoryBytes ?? 0);
  return Math.max(0, Math.round(cacheBytes - (maxMemoryBytes ?? 0) * minCacheRatio));
}

/** Returns the used memory without the reclaimable cache, or `null` if the node does not report its memory. */
export function usedMemoryBytes(node: NodeMemory): number | null {
  return node.memoryBytes === null ? null : node.memoryBytes - reclaimableCacheBytes(node);
}

/** Returns whether the used memory may include a ZFS cache of unknown size. Proxmox VE 8 does not report it. */
export function hasUnknownZfsCache(
  node: Pick<ClusterNode, 'zfsCacheBytes' | 'storages' | 'diskHealth'>,
): boolean {
  return (
    node.zfsCacheBytes === null &&
    ((node.diskHealth?.zfsPools?.length ?? 0) > 0 ||
      node.storages?.some(({ type }) => type === 'zfspool') === true)
  );
}
