import type { FleetConnection } from '../client/connection.ts';
import type { ModelConnection } from '../domain/model/fleetRecordLookup.ts';

/** Casts a model's connection to `FleetConnection`, the only kind that the extension adds to its model. */
export function asFleetConnection({ connection }: ModelConnection): FleetConnection {
  return connection as FleetConnection;
}
