import type { ClusterPicture } from '../../ha/prediction/clusterPicture.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';

/** Returns a snapshot of all records of a cluster; `null` if the cluster is unknown. */
export function pictureOf(model: FleetModel, clusterId: string): ClusterPicture | null {
  const entry = model.clusterEntry(clusterId);
  if (entry === undefined) return null;
  const { store } = entry.connection.connection;
  const { key } = entry.record;
  return {
    cluster: entry.record,
    nodes: store.recordsOf(key, 'nodes'),
    groups: store.recordsOf(key, 'groups'),
    rules: store.recordsOf(key, 'rules'),
    resources: store.recordsOf(key, 'resources'),
    guests: store.recordsOf(key, 'guests'),
  };
}

/**
 * Returns a snapshot for a prediction that the user requested. Stale data is marked as a failed poll, whether the
 * extension or the server failed to update it.
 */
export function pictureNow(model: FleetModel, clusterId: string): ClusterPicture | null {
  const picture = pictureOf(model, clusterId);
  if (picture === null || model.lastKnown(clusterId) !== 'stale') return picture;
  const { freshness } = picture.cluster;
  const consecutiveFailures = Math.max(1, freshness.consecutiveFailures);
  return { ...picture, cluster: { ...picture.cluster, freshness: { ...freshness, consecutiveFailures } } };
}
