import type { Alarm } from '../../domain/alarms/alarm.ts';
import { alarmKind } from '../../domain/alarms/alarmKinds.ts';
import { allClusters, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { describeMissingSections } from '../../domain/model/missingSections.ts';

/** Selects the alarms that concern all clusters, one cluster or one record. */

/**
 * Returns the alarms that concern a scope, most severe first. A link and the Alarms page that it opens both use this
 * list, so their counts agree.
 *
 * @param scope {@link allClusters}, or the id of a cluster or of one of its records.
 */
export function alarmsInScope(model: FleetModel, scope: string): readonly Alarm[] {
  if (scope === allClusters) return model.alarms.all();
  const entry = model.entryOf(scope);
  if (entry === undefined) return [];
  // An alarm about a server, such as a failing notification channel, concerns all of its clusters.
  if (entry.id === scope)
    return model.alarms
      .all()
      .filter(({ clusterId, connectionId }) =>
        clusterId === null ? connectionId === entry.connection.id : clusterId === scope,
      );
  return alarmsOfRecord(model, entry, scope);
}

/** Returns the alarms that affect a record. Those of a node include the alarms about its guests and local storages. */
export function alarmsOfRecord(model: FleetModel, entry: ClusterEntry, id: string): Alarm[] {
  const node = model.node(id)?.name;
  return model.alarms
    .forCluster(entry.id)
    .filter(
      ({ kind, recordId, guests, advisory }) =>
        (node !== undefined && advisory?.nodes.includes(node) === true) ||
        alarmKind(kind).scope === 'cluster' ||
        recordId === id ||
        guests.some((guest) => guest.id === id) ||
        (node !== undefined && (model.guest(recordId) ?? model.storage(recordId))?.node === node),
    );
}

/** Whether all data of a scope is current and complete, so that the absence of alarms can be trusted. */
export function isFullyLoaded(model: FleetModel, scope: string): boolean {
  const clusters = selectedClusters(model, model.clusterIdOf(scope) ?? scope);
  const connections =
    scope === allClusters ? model.connections : clusters.map(({ connection }) => connection);
  return (
    clusters.length > 0 &&
    connections.every(
      ({ connection }) => connection.state.kind === 'live' && connection.store.missingClusterCount === 0,
    ) &&
    incompleteClusters(model, scope).length === 0
  );
}

/** Returns the clusters of a scope whose data is not current or not complete. */
export function incompleteClusters(model: FleetModel, scope: string): ClusterEntry[] {
  return selectedClusters(model, model.clusterIdOf(scope) ?? scope).filter(
    ({ id, record }) => model.staleReason(id) !== null || describeMissingSections(record).length > 0,
  );
}
