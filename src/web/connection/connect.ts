import { systemClock as clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { createConsoleClient } from '../../client/consoleClient.ts';
import { createFleetConnection } from '../../client/fleetConnection.ts';
import { createIntentClient } from '../../client/intentClient.ts';
import { createNetBoxClient } from '../../client/netboxClient.ts';
import { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { PredictionMonitor } from '../../domain/prediction/predictionMonitor.ts';
import type { FlowServices } from '../../ui/flows/flowServices.ts';
import { startChangesPoller, startNetBoxPoller } from '../../ui/flows/serverPollers.ts';
import { CatchUpMonitor } from './catchUpMonitor.ts';
import { createFetchTransport } from './fetchTransport.ts';

/** The ID of the console's only connection. It is part of record IDs, and therefore of bookmarked URLs. */
export const connectionId = 'server';

export interface Connection extends Omit<FlowServices, 'host'> {
  readonly catchUp: CatchUpMonitor;
}

/** Creates the model and the clients for the aggregator that served this page. They live as long as the page. */
export function connect(logger: Logger, onUnauthorized: () => void): Connection {
  const transport = createFetchTransport({ onUnauthorized, beforeChunk: () => catchUp.check() });
  const client = async () => transport;
  const connection = createFleetConnection({
    client,
    clock,
    logger,
    random: Math.random,
    pollIntervalMs: () => 15_000,
  });
  const server = {
    id: connectionId,
    name: location.hostname,
    connection,
    intent: createIntentClient(client),
    consoles: createConsoleClient(client),
    netbox: createNetBoxClient(client),
  };
  const model = new FleetModel(clock);
  model.setConnections([{ ...server, kind: 'aggregator', tls: null }]);
  new PredictionMonitor(model, clock, { startsEarly: true });
  const poller = startChangesPoller(model, clock, () => [server]);
  const catchUp: CatchUpMonitor = new CatchUpMonitor(connection, () => poller.refresh());
  return {
    model,
    clock,
    logger,
    poller,
    catchUp,
    netbox: startNetBoxPoller(model, clock, () => [server]),
    server: (id) => (id === connectionId ? server : undefined),
    acquireData: () => connection.watch(),
    newUuid: () => crypto.randomUUID(),
  };
}
