import type { SimCluster } from './model.ts';

/** Calculates the votes and quorum of a simulated cluster. */

/** Returns the votes of the quorum device: 1 for an even number of nodes, and `nodeCount - 1` for an odd number. */
export function qdeviceVotes(nodeCount: number): number {
  return nodeCount % 2 === 0 ? 1 : nodeCount - 1;
}

/** Returns the votes needed for quorum: more than half of the expected votes. */
export function neededVotes(cluster: SimCluster): number {
  let expected = cluster.qdevice === 'none' ? 0 : qdeviceVotes(cluster.nodes.size);
  for (const node of cluster.nodes.values()) expected += node.votes;
  return Math.floor(expected / 2) + 1;
}

/** Whether the main partition has enough votes for quorum. A standalone node is always quorate. */
export function isMainPartitionQuorate(cluster: SimCluster): boolean {
  if (cluster.standalone) return true;
  let votes = cluster.qdevice === 'connected' ? qdeviceVotes(cluster.nodes.size) : 0;
  let members = 0;
  for (const node of cluster.nodes.values()) {
    if (!node.member) continue;
    members += 1;
    votes += node.votes;
  }
  return members > 0 && votes >= neededVotes(cluster);
}
