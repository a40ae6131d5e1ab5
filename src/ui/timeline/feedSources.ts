import type { EventsFilter } from '../../client/timelineClient.ts';
import { pollingEventName } from '../../contract/model/fleetEvent.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel, ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import type { FeedSource } from './timelineFeed.ts';
import { selectedClusters, type TimelineFilter } from './timelineFilter.ts';

/** Returns the servers and queries that provide the events for a timeline filter. */
export function feedSources(model: FleetModel, filter: TimelineFilter): FeedSource[] {
  return selectedConnections(model, filter).map(({ connection, cluster }) => {
    const offsetMs = (): number => model.clockOffsetMs(connection.id);
    return {
      connectionId: connection.id,
      queries: queriesOf(cluster, filter.guest),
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
export function selectedConnections(model: FleetModel, filter: TimelineFilter): SelectedConnection[] {
  const entries = selectedClusters(model, filter);
  if (filter.cluster !== allClusters)
    return entries.map(({ connection, record }) => ({ connection, cluster: record.key }));
  return [...new Map(entries.map(({ connection }) => [connection.id, connection])).values()].map(
    (connection) => ({ connection, cluster: null }),
  );
}

/** For a single guest, also queries the events that explain its state: quorum, nodes, fencing and polling gaps. */
function queriesOf(cluster: string | null, guest: number | null): readonly EventsFilter[] {
  const clusterFilter = cluster === null ? {} : { cluster };
  return guest === null
    ? [clusterFilter]
    : [
        { ...clusterFilter, vmid: guest },
        { ...clusterFilter, kinds: ['quorum', 'node', 'fencing', pollingEventName] },
      ];
}
