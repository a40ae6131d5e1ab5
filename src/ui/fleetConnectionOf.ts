import type { FleetConnection } from '../client/connection.ts';
import type { ModelConnection } from '../domain/model/connectedRecords.ts';

/** Returns the full connection behind an entry of the model. The extension adds no other kind of source to its model. */
export function fleetConnectionOf({ connection }: ModelConnection): FleetConnection {
  return connection as FleetConnection;
}
