import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { ClusterSnapshot } from '../../../ha/prediction/clusterSnapshot.ts';

/** Converts the records of one cluster to the input for predictions. Returns `null` if there is no such cluster. */
export function toClusterSnapshot(records: FleetRecords | null): ClusterSnapshot | null {
  if (records === null) return null;
  const { clusters, ...members } = records;
  const [cluster] = clusters;
  return cluster === undefined ? null : { cluster, ...members };
}
