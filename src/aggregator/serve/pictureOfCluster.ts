import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { ClusterPicture } from '../../ha/prediction/clusterPicture.ts';

/** The records of one cluster as the foresight takes them; `null` when there is no such cluster. */
export function pictureOfCluster(records: FleetRecords | null): ClusterPicture | null {
  if (records === null) return null;
  const { clusters, ...members } = records;
  const [cluster] = clusters;
  return cluster === undefined ? null : { cluster, ...members };
}
