import { toFleetId } from '../model/fleetIds.ts';
import { labelMessages } from '../text/labelMessages.ts';
import { nameText } from '../text/labels.ts';
import type { ClusterEntry, FleetModel } from './fleetModel.ts';

/** Looks up clusters and their display names. */

/**
 * Returns the display name of a cluster. Clusters with the same name are qualified by their connection, and within
 * one connection by their key. A simulated cluster is marked as such if there are real ones too.
 */
export function clusterDisplayName(model: FleetModel, entry: ClusterEntry): string {
  const name = nameText(entry.record.name);
  const qualifiers = [
    ...connectionQualifier(model, entry),
    ...(isDemoWithRealClusters(model, entry) ? [labelMessages.demoCluster()] : []),
  ];
  return qualifiers.length === 0 ? name : `${name} (${qualifiers.join(', ')})`;
}

/** Returns the display name for a server's cluster key, or the key itself if the cluster is unknown. */
export function clusterNameByKey(model: FleetModel, connectionId: string, key: string): string {
  const entry = model.clusterEntry(toFleetId(connectionId, `cluster:${key}`));
  return entry === undefined ? key : clusterDisplayName(model, entry);
}

/** Returns the clusters that a selection covers: the one with this fleet id, or all of them for {@link allClusters}. */
export function selectedClusters(model: FleetModel, selected: string): readonly ClusterEntry[] {
  const clusters = model.clusters();
  return selected === allClusters ? clusters : clusters.filter(({ id }) => id === selected);
}

/** An index of the clusters by name. Pages name every cluster, so searching the list would take quadratic time. */
const clustersByName = new WeakMap<readonly ClusterEntry[], Map<string, ClusterEntry[]>>();

function clustersNamed(model: FleetModel, name: string): readonly ClusterEntry[] {
  const clusters = model.clusters();
  let byName = clustersByName.get(clusters);
  if (byName === undefined) {
    byName = new Map();
    for (const entry of clusters)
      byName.set(entry.record.name, [...(byName.get(entry.record.name) ?? []), entry]);
    clustersByName.set(clusters, byName);
  }
  return byName.get(name) ?? [];
}

function connectionQualifier(model: FleetModel, entry: ClusterEntry): string[] {
  const sameName = clustersNamed(model, entry.record.name).filter(
    ({ connection }) => (connection.kind === 'demo') === (entry.connection.kind === 'demo'),
  );
  if (sameName.length < 2) return [];
  const connection = nameText(entry.connection.name);
  return sameName.filter((other) => other.connection.id === entry.connection.id).length > 1
    ? [`${connection}/${nameText(entry.record.key)}`]
    : [connection];
}

function isDemoWithRealClusters(model: FleetModel, { connection }: ClusterEntry): boolean {
  return connection.kind === 'demo' && model.connections.some(({ kind }) => kind !== 'demo');
}

/** The value of a cluster selector that means all clusters. */
export const allClusters = 'all';
