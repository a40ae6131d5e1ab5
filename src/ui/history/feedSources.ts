import type { EventsFilter } from '../../client/historyClient.ts';
import { pollingEventName } from '../../contract/model/fleetEvent.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel, ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import type { FeedSource } from './historyFeed.ts';
import { type HistoryFilter, includesAllStates, selectedClusters } from './historyFilter.ts';

/** Returns the servers and queries that provide the events for a timeline filter. */
export function feedSources(model: FleetModel, filter: HistoryFilter): FeedSource[] {
  return selectedConnections(model, filter).map(({ connection, cluster }) => {
    const offsetMs = (): number => model.clockOffsetMs(connection.id);
    return {
      connectionId: connection.id,
      queries: queriesOf(cluster, filter),
      read: (query) => asFleetConnection(connection).events(query),
      toLocalTime: (serverMs) => serverMs + offsetMs(),
      toServerTime: (localMs) => localMs - offsetMs(),
    };
  });
}

/** A connection with the key of its selected cluster, or `null` for all of its clusters. */
export interface SelectedConnection {
  readonly connection: ModelConnection;
  readonly cluster: string | null;
}

/** Returns the connections that a filter covers. */
export function selectedConnections(model: FleetModel, filter: HistoryFilter): SelectedConnection[] {
  const entries = selectedClusters(model, filter);
  if (filter.cluster !== allClusters)
    return entries.map(({ connection, record }) => ({ connection, cluster: record.key }));
  return [...new Map(entries.map(({ connection }) => [connection.id, connection])).values()].map(
    (connection) => ({ connection, cluster: null }),
  );
}

/** Returns the query for the entries that a filter selects in a cluster, or in all clusters of a server. */
export function toEventsFilter(cluster: string | null, filter: HistoryFilter): EventsFilter {
  const { guest, guests, node, person, isFailedOnly } = filter;
  return {
    ...(cluster !== null && { cluster }),
    ...(guest !== null && { vmid: guest }),
    ...(guests !== undefined && { vmids: guests }),
    ...(node !== undefined && { node }),
    ...(person !== undefined && { person }),
    ...(isFailedOnly === true && { isFailedOnly }),
  };
}

/** For a single guest, also queries the events that explain its state: quorum, nodes, fencing and polling gaps. */
function queriesOf(cluster: string | null, filter: HistoryFilter): readonly EventsFilter[] {
  const query = toEventsFilter(cluster, filter);
  return filter.guest === null || !includesAllStates(filter)
    ? [query]
    : [
        query,
        { ...(cluster !== null && { cluster }), kinds: ['quorum', 'node', 'fencing', pollingEventName] },
      ];
}
