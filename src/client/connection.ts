import type { Disposable } from '../base/lifecycle.ts';
import type { RouteCaller } from '../contract/http/routeCall.ts';
import type { ClusterAddresses } from '../contract/model/clusterAddresses.ts';
import type { GuestDetail } from '../contract/model/guests/guestDetail.ts';
import type { History } from '../contract/model/history.ts';
import type { LoadTimeframe } from '../contract/model/loadTimeframe.ts';
import type { FleetSource } from '../domain/store/fleetSource.ts';
import type { EventsFilter, EventsQuery } from './historyClient.ts';

/** A connection to one aggregator, with its current state. */
export interface FleetConnection extends FleetSource, Disposable {
  /** Connects and keeps the data updated while at least one handle is held. Pauses after the last one is disposed. */
  watch(): Disposable;
  /** Makes the server poll Proxmox now. Reconnects immediately if the connection is waiting or halted. */
  refresh(): Promise<void>;
  /**
   * Cancels current requests and reconnects if the connection is watched, for example after a key change. The data is
   * kept. With `needsSnapshot`, the connection is live again only after all data has been replaced.
   */
  reconnect(options?: { readonly needsSnapshot: boolean }): void;
  /** Rejects with a `FleetError` carried by `ClientError`. */
  guestDetail(cluster: string, vmid: number, timeframe: LoadTimeframe): Promise<GuestDetail>;
  /** Calls a read-only route. Rejects with `ClientError`, with the code `unsupported` if the server lacks the route. */
  readonly read: RouteCaller;
  /**
   * Returns the addresses and certificates of a cluster's nodes. Rejects with `ClientError` (`unsupported` on
   * proxbox-api).
   */
  addresses(cluster: string): Promise<ClusterAddresses>;
  /**
   * Returns one page of the timeline, newest first. Rejects with `ClientError` (`unsupported` if there is no
   * timeline).
   */
  events(query: EventsQuery): Promise<History>;
  /** Returns the timeline as the contents of a file. */
  exportEvents(filter: EventsFilter, format: 'json' | 'csv'): Promise<string>;
}
