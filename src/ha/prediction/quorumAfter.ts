import type { Cluster } from '../../contract/model/cluster.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { WhatIf } from '../../contract/model/whatIf.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';

/** Predicts quorum after node failures, and recognizes the quorate side of a network partition. */

/** The part of a cluster's state that determines its quorum. */
export interface VoteSnapshot {
  readonly cluster: Pick<Cluster, 'quorum' | 'mode'>;
  readonly nodes: readonly Pick<ClusterNode, 'name' | 'online' | 'votes'>[];
}

/**
 * Calculates the votes that remain after nodes fail. The required votes do not change, because corosync does not
 * lower them when nodes leave. The result is unknown if a vote count was not reported or a node is not in the
 * cluster.
 */
export function quorumAfter(snapshot: VoteSnapshot, offline: ReadonlySet<string>): WhatIf['quorum'] {
  const { quorum, mode } = snapshot.cluster;
  const { votes, neededVotes } = quorum;
  const unknown = { votesBefore: votes, votesAfter: null, neededVotes, remainsQuorate: null };
  if ([...offline].some((name) => snapshot.nodes.every((node) => node.name !== name))) return unknown;
  // A standalone node counts as a cluster with one vote.
  if (mode === 'standalone') {
    const votesAfter = offline.size === 0 ? 1 : 0;
    return { votesBefore: 1, votesAfter, neededVotes: 1, remainsQuorate: votesAfter === 1 };
  }
  if (mode !== 'cluster') return unknown;
  if (quorum.state === 'notQuorate')
    return { votesBefore: votes, votesAfter: null, neededVotes, remainsQuorate: false };
  if (quorum.state !== 'quorate' || votes === null || neededVotes === null) return unknown;
  let lostVotes = 0;
  for (const node of snapshot.nodes) {
    if (!offline.has(node.name)) continue;
    if (node.online === null || (node.online && node.votes === null)) return unknown;
    if (node.online) lostVotes += node.votes ?? 0;
  }
  const after = votes - lostVotes;
  return { votesBefore: votes, votesAfter: after, neededVotes, remainsQuorate: after >= neededVotes };
}

/**
 * Returns whether the network is partitioned and the snapshot comes from the quorate partition, where HA keeps
 * working. That requires the responding node to have quorum and to list every node without quorum as offline.
 * Responses that share one address could come from either partition.
 */
export function isQuoratePartition({ cluster: { quorum }, nodes }: ClusterSnapshot): boolean {
  const { state, views, respondingNode } = quorum;
  const isListedOffline = (name: string | null): boolean =>
    nodes.some((node) => node.name === name && node.online === false);
  return (
    state === 'split' &&
    new Set(views.map(({ endpoint }) => endpoint)).size === views.length &&
    views.some(({ node, quorate }) => quorate === true && node === respondingNode) &&
    views.every(({ node, quorate }) => quorate !== false || isListedOffline(node))
  );
}
