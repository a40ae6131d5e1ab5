import type { Event } from '../../base/event.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { FleetStore } from './fleetStore.ts';

/** The interface through which the fleet model reads one server's records and connection state. */

/** The state of the connection to one server. The store keeps its data in every state. */
export type ConnectionState =
  /** No view needs data, so none is requested. */
  | { readonly kind: 'idle' }
  | { readonly kind: 'connecting'; readonly sinceMs: number }
  /** The stream is open, or the last poll succeeded. */
  | { readonly kind: 'live'; readonly via: 'stream' | 'polling'; readonly intervalMs: number }
  /** The connection failed and will be retried automatically. */
  | { readonly kind: 'waiting'; readonly error: FleetError; readonly retryAtMs: number }
  /**
   * The connection failed and will not be retried until the user fixes the cause, such as a wrong key or certificate.
   */
  | { readonly kind: 'halted'; readonly error: FleetError };

/** The capabilities of a server, detected while connecting. */
export interface ServerCapabilities {
  readonly version: string | null;
  /** Whether it provides `/fleet` and `/fleet/stream`. */
  readonly fleet: boolean;
  /** Whether it provides the HA routes of proxbox-api. A server without them is too old. */
  readonly ha: boolean;
}

/** The part of a connection that the fleet model needs: its records and its state. */
export interface FleetSource {
  readonly store: FleetStore;
  readonly state: ConnectionState;
  /** `null` until the server has been reached. */
  readonly capabilities: ServerCapabilities | null;
  readonly onDidChangeState: Event<ConnectionState>;
}
