/** Calculates how many votes quorum requires, and how many voters can fail before it is lost. */

/** Returns the votes that quorum requires: more than half of the expected votes. */
export function votesForQuorum(expectedVotes: number): number {
  return Math.floor(expectedVotes / 2) + 1;
}

/**
 * Returns how many voters can fail in the worst case, counting those with the most votes first. If quorum is already
 * lost, returns the number of missing votes, negated.
 *
 * @param onlineVotes the votes of each online node and quorum device.
 * @param spareVotes the number of votes above the quorum threshold.
 */
export function quorumMargin(onlineVotes: readonly number[], spareVotes: number): number {
  if (spareVotes < 0) return spareVotes;
  let spare = spareVotes;
  let margin = 0;
  for (const votes of [...onlineVotes].sort((a, b) => b - a)) {
    spare -= votes;
    if (spare < 0) break;
    margin += 1;
  }
  return margin;
}
