import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import type { FleetConnection } from '../../client/connection.ts';
import type { ConsoleClient } from '../../client/consoleClient.ts';
import type { IntentClient } from '../../client/intentClient.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import type { Host } from '../host/host.ts';
import type { NetBoxPoller } from '../netbox/netboxPoller.ts';

/** An enabled connection and its clients. */
export interface Server {
  readonly id: string;
  /** The configured name. Sanitize it before display. */
  readonly name: string;
  readonly connection: FleetConnection;
  readonly intent: IntentClient;
  readonly consoles: ConsoleClient;
}

/** What a program supplies to run flows and pages. */
export interface FlowServices {
  readonly host: Host;
  readonly model: FleetModel;
  readonly poller: ChangesPoller;
  readonly netbox: NetBoxPoller;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns `undefined` if the connection is disabled. */
  readonly server: (connectionId: string) => Server | undefined;
  /** Keeps the servers streaming until the result is disposed. */
  readonly acquireData: () => Disposable;
  readonly newUuid: () => string;
}
