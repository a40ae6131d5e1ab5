import type { ClusterPicture } from '../../ha/prediction/clusterPicture.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';

/** Everything reported about a cluster; `null` when the console does not know it. */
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
 * The same for an answer that somebody reads now: when nothing was heard of the cluster for long, that counts as a reading
 * that failed, whoever failed to read.
 */
export function pictureNow(model: FleetModel, clusterId: string): ClusterPicture | null {
  const picture = pictureOf(model, clusterId);
  if (picture === null || model.lastKnown(clusterId) !== 'stale') return picture;
  const { freshness } = picture.cluster;
  const consecutiveFailures = Math.max(1, freshness.consecutiveFailures);
  return { ...picture, cluster: { ...picture.cluster, freshness: { ...freshness, consecutiveFailures } } };
}
