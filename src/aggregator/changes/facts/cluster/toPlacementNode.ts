import { usedMemoryBytes } from '../../../../contract/model/nodeMemory.ts';
import type { PlacementNode } from '../../../../ha/localResources/placementQuery.ts';
import type { ClusterFacts } from './clusterFacts.ts';

/**
 * Converts the live state of a node to the input of the placement check. Callers add the data that needs more requests.
 *
 * @param zfsCacheBytes the size of the node's ZFS cache, if it is known.
 */
export function toPlacementNode(
  facts: ClusterFacts,
  name: string,
  zfsCacheBytes: number | null = null,
): PlacementNode {
  const node = facts.nodes.find((candidate) => candidate.name === name);
  const maxMemoryBytes = node?.memoryBytes ?? null;
  const usedBytes = usedMemoryBytes({
    memoryBytes: node?.memoryUsedBytes ?? null,
    maxMemoryBytes,
    zfsCacheBytes,
  });
  return {
    name,
    cpuCount: node?.cpus ?? null,
    maxMemoryBytes,
    freeMemoryBytes: maxMemoryBytes === null || usedBytes === null ? null : maxMemoryBytes - usedBytes,
    storages: facts.storages
      .filter((storage) => storage.node === name)
      .map(({ storage, available, sparse, shared, type, freeBytes, content }) => ({
        name: storage,
        shared,
        type,
        freeBytes,
        content,
        available: available ? true : null,
        isSparse: sparse,
      })),
  };
}
