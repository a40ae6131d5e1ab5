import type { Event } from '../../base/event.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { FleetStore } from './fleetStore.ts';

/** How the console stands with one server. Data in the store outlives every state. */
export type ConnectionState =
  /** Nobody needs data, so nothing is read. */
  | { readonly kind: 'idle' }
  | { readonly kind: 'connecting'; readonly sinceMs: number }
  /** Stream is open, or polling and the last poll succeeded. */
  | { readonly kind: 'live'; readonly via: 'stream' | 'polling'; readonly intervalMs: number }
  /** Will try again by itself. */
  | { readonly kind: 'waiting'; readonly error: FleetError; readonly retryAtMs: number }
  /** Trying again makes no sense before the operator changed something (wrong key, certificate, too old). */
  | { readonly kind: 'halted'; readonly error: FleetError };

/** What the server can do, learned while connecting. */
export interface ServerCapabilities {
  readonly version: string | null;
  /** Has `/fleet` and `/fleet/stream`. */
  readonly fleet: boolean;
  /** Has the HA reference routes; `false` means "too old". */
  readonly ha: boolean;
}

/** All that the fleet model needs from a server: its records, and whether they are still arriving. */
export interface FleetSource {
  readonly store: FleetStore;
  readonly state: ConnectionState;
  /** `null` until the server was reached once. */
  readonly capabilities: ServerCapabilities | null;
  readonly onDidChangeState: Event<ConnectionState>;
}
