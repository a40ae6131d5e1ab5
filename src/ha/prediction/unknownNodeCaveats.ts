import { formatNames } from '../checks/formatNames.ts';
import { missingDataMessages } from '../checks/missingDataMessages.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';

/** Returns a caveat if HA resources are assigned to nodes that are not cluster members, such as a removed node. */
export function unknownNodeCaveats({
  cluster,
  nodes,
  resources,
}: Pick<ClusterSnapshot, 'cluster' | 'nodes' | 'resources'>): string[] {
  const members = new Set(nodes.map(({ name }) => name));
  // A name can be reported as unknown only if the node list was loaded.
  if (cluster.sections.status.state !== 'read' || members.size === 0) return [];
  const unknownNodes = resources.flatMap(({ node }) => (node === null || members.has(node) ? [] : [node]));
  if (unknownNodes.length === 0) return [];
  return [
    missingDataMessages.resourcesOnUnknownNodes({
      count: unknownNodes.length,
      nodes: formatNames([...new Set(unknownNodes)]),
    }),
  ];
}
