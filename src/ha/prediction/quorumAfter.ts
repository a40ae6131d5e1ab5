import type { WhatIf } from '../../contract/model/whatIf.ts';
import type { ClusterPicture } from './clusterPicture.ts';

/**
 * Votes that are left when nodes die, by what the cluster reported. Needed votes stay what they are: corosync does not
 * lower them when nodes leave. Any vote that was not reported makes the answer unknown, and so does a node that nobody knows.
 */
export function quorumAfter(picture: ClusterPicture, gone: ReadonlySet<string>): WhatIf['quorum'] {
  const { quorum, mode } = picture.cluster;
  const { votes, neededVotes } = quorum;
  const unknown = { votesBefore: votes, votesAfter: null, neededVotes, holds: null };
  if ([...gone].some((name) => picture.nodes.every((node) => node.name !== name))) return unknown;
  // Alone, a node is its own majority.
  if (mode === 'standalone') {
    const votesAfter = gone.size === 0 ? 1 : 0;
    return { votesBefore: 1, votesAfter, neededVotes: 1, holds: votesAfter === 1 };
  }
  if (mode !== 'cluster') return unknown;
  if (quorum.state === 'notQuorate')
    return { votesBefore: votes, votesAfter: null, neededVotes, holds: false };
  if (quorum.state !== 'quorate' || votes === null || neededVotes === null) return unknown;
  let lost = 0;
  for (const node of picture.nodes) {
    if (!gone.has(node.name)) continue;
    if (node.online === null || (node.online && node.votes === null)) return unknown;
    if (node.online) lost += node.votes ?? 0;
  }
  const after = votes - lost;
  return { votesBefore: votes, votesAfter: after, neededVotes, holds: after >= neededVotes };
}

/**
 * Whether the network is split and the picture is that of the side with quorum, where HA goes on: the answering node has it, and
 * counts every node out that has none. Behind one address the answers may be of either side.
 */
export function isQuorateSide({ cluster: { quorum }, nodes }: ClusterPicture): boolean {
  const { state, views, answeringNode } = quorum;
  const isOut = (name: string | null): boolean =>
    nodes.some((node) => node.name === name && node.online === false);
  return (
    state === 'split' &&
    new Set(views.map(({ endpoint }) => endpoint)).size === views.length &&
    views.some(({ node, quorate }) => quorate === true && node === answeringNode) &&
    views.every(({ node, quorate }) => quorate !== false || isOut(node))
  );
}
