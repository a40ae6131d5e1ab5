import type { Span } from '../../contract/pages/page.ts';
import { type ClusterContext, hasCurrentQuorum } from '../../domain/model/clusterContext.ts';
import { formatVoteCounts } from '../../domain/states/quorumStates.ts';
import { failoverMessages as messages } from './failoverMessages.ts';

/** More votes than this are not drawn. */
const maxVotes = 64;

/** Draws one marker per expected vote, and says how many are required. Returns `null` unless the votes are current. */
export function voteLine(context: ClusterContext): Span[] | null {
  const { quorum } = context.cluster;
  const { votes, expectedVotes, neededVotes } = quorum;
  if (quorum.state === 'standalone' || !hasCurrentQuorum(context)) return null;
  if (votes === null || expectedVotes === null || expectedVotes > maxVotes) return null;
  const statusMarkers = Array.from({ length: expectedVotes }, (_vote, index) =>
    index < votes
      ? ({ tone: 'ok', hint: messages.votePresent() } as const)
      : ({ tone: 'fail', hint: messages.voteMissing() } as const),
  );
  return [
    { statusMarkers, label: formatVoteCounts(quorum), isLarge: true },
    ...(neededVotes === null ? [] : [' ', messages.requiredVotes({ count: neededVotes })]),
  ];
}
