import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';

/** Returns a snapshot of all records of a cluster; `null` if the cluster is unknown. */
export function clusterSnapshotOf(model: FleetModel, clusterId: string): ClusterSnapshot | null {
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
    storages: store.recordsOf(key, 'storages'),
  };
}

/**
 * Returns a snapshot for a prediction that the user requested. Stale data is marked as a failed poll, whether the
 * extension or the server failed to update it.
 */
export function snapshotForPrediction(model: FleetModel, clusterId: string): ClusterSnapshot | null {
  const snapshot = clusterSnapshotOf(model, clusterId);
  if (snapshot === null || model.staleReason(clusterId) !== 'stale') return snapshot;
  const { freshness } = snapshot.cluster;
  const consecutiveFailures = Math.max(1, freshness.consecutiveFailures);
  return { ...snapshot, cluster: { ...snapshot.cluster, freshness: { ...freshness, consecutiveFailures } } };
}
