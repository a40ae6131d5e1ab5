import type * as z from 'zod';
import type { Disposable } from '../base/lifecycle.ts';
import type { ClusterAddresses } from '../contract/model/clusterAddresses.ts';
import type { FleetEvents } from '../contract/model/fleetEvent.ts';
import type { GuestDetail } from '../contract/model/guestDetail.ts';
import type { LoadTimeframe } from '../contract/model/loadTimeframe.ts';
import type { Route } from '../contract/routes.ts';
import type { FleetSource } from '../domain/store/fleetSource.ts';
import type { EventsFilter, EventsQuery } from './timelineClient.ts';

/** A live connection to one aggregator, or the outcome of trying. */
export interface FleetConnection extends FleetSource, Disposable {
  /** Connects and keeps data flowing while at least one handle is held; pauses after the last one went. */
  watch(): Disposable;
  /** Asks the server to read Proxmox now, and reconnects at once when it is waiting or halted. */
  refresh(): Promise<void>;
  /** Drops what runs and, when somebody watches, connects anew; the picture stays. For a changed key. */
  reconnect(): void;
  /** Rejects with a `FleetError` carried by `ClientError`. */
  guestDetail(cluster: string, vmid: number, timeframe: LoadTimeframe): Promise<GuestDetail>;
  /** Asks for a row of the contract that is only read. Rejects with `ClientError`, `notOffered` by servers without it. */
  read<Reply extends z.ZodType>(
    row: Route<z.ZodType, z.ZodType, Reply, z.ZodType>,
    params?: Readonly<Record<string, string | number>>,
    query?: Readonly<Record<string, string>>,
  ): Promise<z.output<Reply>>;
  /** Addresses and certificates of a cluster's nodes. Rejects with `ClientError`, `notOffered` by other servers. */
  addresses(cluster: string): Promise<ClusterAddresses>;
  /** One page of the timeline, newest first. Rejects with `ClientError`, `notOffered` where the server keeps none. */
  events(query: EventsQuery): Promise<FleetEvents>;
  /** The timeline as the text of a file. */
  exportEvents(filter: EventsFilter, format: 'json' | 'csv'): Promise<string>;
}
