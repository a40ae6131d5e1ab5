import { isStandalone, type PveClusterStatusRow } from '../../../pve/clusterStatus.ts';
import { collectMessages } from '../collectMessages.ts';

/** Rejects a cluster status in which a node of a known cluster appears to be standalone. */

/** How many consecutive responses confirm that a node has left its cluster. */
const requiredConfirmations = 3;

/**
 * Rejects a status that lists only one node of a known cluster. A standalone node counts as quorate, so a single
 * incomplete response must not turn a cluster into one.
 */
export class StandaloneNodeGuard {
  #hasSeenCluster = false;
  #confirmations = 0;

  /**
   * Returns an error message if the status is implausible, otherwise `null`.
   *
   * @param droppedRowCount the number of malformed rows in the response.
   */
  verify(rows: readonly PveClusterStatusRow[], droppedRowCount: number): string | null {
    const hasClusterRow = rows.some((row) => row.type === 'cluster');
    if (hasClusterRow || rows.length !== 1 || !this.#hasSeenCluster) {
      this.#hasSeenCluster ||= hasClusterRow;
      this.#confirmations = 0;
      return null;
    }
    if (!isStandalone(rows, droppedRowCount)) return collectMessages.incompleteStatus();
    this.#confirmations += 1;
    if (this.#confirmations < requiredConfirmations) return collectMessages.unexpectedlyStandalone();
    this.#hasSeenCluster = false;
    return null;
  }
}
