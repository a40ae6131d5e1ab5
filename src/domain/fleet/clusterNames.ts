import { toConsoleId } from '../model/fleetIds.ts';
import { nameText } from '../text/labels.ts';
import type { ClusterEntry, FleetModel } from './fleetModel.ts';

/**
 * Name of a cluster; namesakes are told apart by their connection, and within one by their key. A simulated cluster among real
 * ones says what it is.
 */
export function clusterDisplayName(model: FleetModel, entry: ClusterEntry): string {
  const name = nameText(entry.record.name);
  const marks = [...placeOf(model, entry), ...(isDemoAmongReal(model, entry) ? ['demo'] : [])];
  return marks.length === 0 ? name : `${name} (${marks.join(', ')})`;
}

/** The same for a cluster that a server names by its key; the key itself while that cluster is not known. */
export function clusterNameByKey(model: FleetModel, connectionId: string, key: string): string {
  const entry = model.clusterEntry(toConsoleId(connectionId, `cluster:${key}`));
  return entry === undefined ? key : clusterDisplayName(model, entry);
}

/** The clusters that a choice stands for: the one with this console id, or all for {@link everyCluster}. */
export function shownClusters(model: FleetModel, selected: string): readonly ClusterEntry[] {
  const clusters = model.clusters();
  return selected === everyCluster ? clusters : clusters.filter(({ id }) => id === selected);
}

function placeOf(model: FleetModel, entry: ClusterEntry): string[] {
  const isNamesake = ({ record, connection }: ClusterEntry): boolean =>
    record.name === entry.record.name && (connection.kind === 'demo') === (entry.connection.kind === 'demo');
  const namesakes = model.clusters().filter(isNamesake);
  if (namesakes.length < 2) return [];
  const connection = nameText(entry.connection.name);
  return namesakes.filter((other) => other.connection.id === entry.connection.id).length > 1
    ? [`${connection}/${nameText(entry.record.key)}`]
    : [connection];
}

function isDemoAmongReal(model: FleetModel, { connection }: ClusterEntry): boolean {
  return connection.kind === 'demo' && model.connections.some(({ kind }) => kind !== 'demo');
}

/** Stands for all clusters where one can be chosen. */
export const everyCluster = 'all';
