import type { Quorum, QuorumView } from '../../../contract/model/cluster.ts';
import { quorumMargin, votesForQuorum } from '../../../ha/quorumMargin.ts';

/** Computes the quorum state, votes and margin of a cluster. */

export interface QuorumInput {
  /** `null` until `/cluster/status` has been read. */
  readonly mode: 'cluster' | 'standalone' | null;
  /** The flag in the cluster row of `/cluster/status`. */
  readonly statusQuorate: boolean | null;
  /** The flag in the quorum row of `/cluster/ha/status/current`. */
  readonly haQuorate: boolean | null;
  readonly isCorosyncStopped?: boolean;
  readonly respondingNode: string | null;
  /** The members with their corosync votes. `null` if the configuration could not be read. */
  readonly members:
    | readonly { readonly votes: number | 'unreadable'; readonly online: boolean | null }[]
    | null;
  /** `null` if it could not be read. `present` is false if there is no device. */
  readonly device: {
    readonly present: boolean;
    readonly state: string | null;
    readonly algorithm: string | null;
    readonly host: string | null;
  } | null;
  readonly views: readonly QuorumView[];
}

/**
 * Returns the quorum record. The state comes only from the reported flags and is never inferred from votes. Votes are
 * `null` if any input is missing. If the two flags differ, "not quorate" wins, because they are read at slightly
 * different times.
 */
export function computeQuorum(input: QuorumInput): Quorum {
  const device = buildQuorumDevice(input);
  const votes = countVotes(input, device);
  return {
    state: computeQuorumState(input),
    ...votes,
    approximate: true,
    device,
    ...(input.isCorosyncStopped && { isCorosyncStopped: true }),
    respondingNode: input.respondingNode,
    provenance: {
      quorate:
        input.haQuorate !== null
          ? '/cluster/ha/status/current'
          : input.statusQuorate !== null
            ? '/cluster/status'
            : null,
      expectedVotes: votes.expectedVotes === null ? null : '/cluster/config/nodes',
      votes: votes.votes === null ? null : '/cluster/config/nodes and /cluster/status',
      device: device.state === 'unknown' ? null : '/cluster/config/qdevice',
    },
    views: [...input.views],
  };
}

function computeQuorumState(input: QuorumInput): Quorum['state'] {
  if (input.mode === null) return 'unknown';
  // A real standalone host always reports quorum.
  if (input.mode === 'standalone') return input.haQuorate === false ? 'notQuorate' : 'standalone';
  const reportedFlags = new Set(
    input.views.map((view) => view.quorate).filter((quorate) => quorate !== null),
  );
  if (reportedFlags.size > 1) return 'split';
  const flags = [input.haQuorate, input.statusQuorate];
  if (flags.includes(false)) return 'notQuorate';
  return flags.includes(true) ? 'quorate' : 'unknown';
}

/** Interprets the `State` that a quorum device reports. */
export function deviceStateOf(rawState: string | null): Quorum['device']['state'] {
  if (rawState === null) return 'unknown';
  return /^connected$/i.test(rawState.trim()) ? 'connected' : 'notConnected';
}

function buildQuorumDevice(input: QuorumInput): Quorum['device'] {
  const { device } = input;
  if (device === null) return { state: 'unknown', votes: null, algorithm: null, host: null, rawState: null };
  if (!device.present) return { state: 'none', votes: 0, algorithm: null, host: null, rawState: null };
  return {
    state: deviceStateOf(device.state),
    votes: deviceVotes(device.algorithm, input.members?.length ?? null),
    algorithm: device.algorithm,
    host: device.host,
    rawState: device.state,
  };
}

/**
 * Returns the quorum device's votes. The fifty-fifty split algorithm gives one vote. Last man standing, which odd node
 * counts require, gives the node count minus one. For any other algorithm, the votes are unknown.
 */
function deviceVotes(algorithm: string | null, nodeCount: number | null): number | null {
  // With two nodes, both algorithms give one vote.
  if (algorithm === null) return nodeCount === 2 ? 1 : null;
  if (/fifty|ffsplit/i.test(algorithm)) return 1;
  return /last man\b|lms/i.test(algorithm) && nodeCount !== null ? nodeCount - 1 : null;
}

type Votes = Pick<Quorum, 'votes' | 'expectedVotes' | 'neededVotes' | 'margin'>;

function countVotes(input: QuorumInput, device: Quorum['device']): Votes {
  const unknownVotes: Votes = { votes: null, expectedVotes: null, neededVotes: null, margin: null };
  const { members } = input;
  if (input.mode !== 'cluster' || members === null || members.length === 0) return unknownVotes;
  if (device.state === 'unknown' || device.votes === null) return unknownVotes;
  const votingMembers = members.flatMap(({ votes, online }) =>
    votes === 'unreadable' ? [] : [{ votes, online }],
  );
  if (votingMembers.length < members.length) return unknownVotes;
  const expectedVotes = votingMembers.reduce((sum, member) => sum + member.votes, 0) + device.votes;
  const neededVotes = votesForQuorum(expectedVotes);
  if (votingMembers.some((member) => member.online === null))
    return { ...unknownVotes, expectedVotes, neededVotes };
  const present = votingMembers.flatMap(({ votes, online }) => (online === true ? [votes] : []));
  if (device.state === 'connected') present.push(device.votes);
  const votes = present.reduce((sum, count) => sum + count, 0);
  return { votes, expectedVotes, neededVotes, margin: quorumMargin(present, votes - neededVotes) };
}
