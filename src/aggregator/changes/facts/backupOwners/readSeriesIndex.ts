import { noOwnership } from '../../../collect/backups/ownership.ts';
import { SeriesIndex } from '../../../collect/backups/seriesIndex.ts';
import type { ClusterApi } from '../clusterAccess.ts';

/** Returns what the last survey has found about backups under former VMIDs. Rejects if the store fails. */
export async function readSeriesIndex({ storedEvidence }: ClusterApi): Promise<SeriesIndex> {
  return new SeriesIndex((await storedEvidence?.ownership?.()) ?? noOwnership);
}
