import type { EventsFilter } from '../../client/timelineClient.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel, ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { serverOf } from '../serverOf.ts';
import { chosenClusters, type TimelineChoice } from './timelineChoice.ts';
import type { FeedSource } from './timelineFeed.ts';

/** Returns the servers and queries that provide the events for a timeline filter. */
export function feedSources(model: FleetModel, choice: TimelineChoice): FeedSource[] {
  return chosenConnections(model, choice).map(({ connection, cluster }) => {
    const offsetMs = (): number => model.clockOffsetMs(connection.id);
    return {
      connectionId: connection.id,
      queries: queriesOf(cluster, choice.guest),
      read: (query) => serverOf(connection).events(query),
      toConsoleTime: (serverMs) => serverMs + offsetMs(),
      toServerTime: (consoleMs) => consoleMs - offsetMs(),
    };
  });
}

/** A connection with the key of its selected cluster, or `null` for all of its clusters. */
export interface ChosenConnection {
  readonly connection: ModelConnection;
  readonly cluster: string | null;
}

/** Returns the connections that a filter covers. */
export function chosenConnections(model: FleetModel, choice: TimelineChoice): ChosenConnection[] {
  const entries = chosenClusters(model, choice);
  if (choice.cluster !== allClusters)
    return entries.map(({ connection, record }) => ({ connection, cluster: record.key }));
  return [...new Map(entries.map(({ connection }) => [connection.id, connection])).values()].map(
    (connection) => ({ connection, cluster: null }),
  );
}

/** For a single guest, also queries the events that explain its state: quorum, nodes, fencing and polling gaps. */
function queriesOf(cluster: string | null, guest: number | null): readonly EventsFilter[] {
  const of = cluster === null ? {} : { cluster };
  return guest === null
    ? [of]
    : [
        { ...of, vmid: guest },
        { ...of, kinds: ['quorum', 'node', 'fencing', 'reading'] },
      ];
}
