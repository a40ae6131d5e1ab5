import { plural } from '../../base/format.ts';
import { saidAll } from '../checks/findingText.ts';
import type { ClusterPicture } from './clusterPicture.ts';

/** HA resources on nodes that are no members, as after a node was removed: what becomes of them is not known. A sentence. */
export function strayResources({
  cluster,
  nodes,
  resources,
}: Pick<ClusterPicture, 'cluster' | 'nodes' | 'resources'>): string[] {
  const members = new Set(nodes.map(({ name }) => name));
  // A list that was never read cannot tell that a name is not in it.
  if (cluster.sections.status.state !== 'read' || members.size === 0) return [];
  const places = resources.flatMap(({ node }) => (node === null || members.has(node) ? [] : [node]));
  if (places.length === 0) return [];
  return [
    `HA has ${plural(places.length, 'resource')} on ${saidAll([...new Set(places)])}, not a node of this cluster.`,
  ];
}
