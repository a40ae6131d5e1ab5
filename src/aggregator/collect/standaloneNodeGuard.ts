import { isStandalone, type PveClusterStatusRow } from '../../pve/clusterStatus.ts';

/** As many replies in a row make a cluster a node that stands alone; it may have left its cluster. */
const believedAfter = 3;

/**
 * Distrusts a status that lists only one node of a known cluster. A standalone node counts as quorate, so a single odd or
 * incomplete reply must not turn a cluster into one.
 */
export class StandaloneNodeGuard {
  #hasSeenCluster = false;
  #inARow = 0;

  /**
   * Why a reply is not believed; `null` when it is.
   *
   * @param dropped rows of the reply that could not be understood.
   */
  judge(rows: readonly PveClusterStatusRow[], dropped: number): string | null {
    const namesCluster = rows.some((row) => row.type === 'cluster');
    if (namesCluster || rows.length !== 1 || !this.#hasSeenCluster) {
      this.#hasSeenCluster ||= namesCluster;
      this.#inARow = 0;
      return null;
    }
    if (!isStandalone(rows, dropped)) return 'the answer lacks the cluster and all members but one';
    this.#inARow += 1;
    if (this.#inARow < believedAfter) return 'the node says it stands alone, although it was in a cluster';
    this.#hasSeenCluster = false;
    return null;
  }
}
