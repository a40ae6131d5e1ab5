import type { Event } from '../base/event.ts';
import type { Disposable } from '../base/lifecycle.ts';
import type { SharedAcknowledgement } from '../contract/model/acknowledgement.ts';
import type { ClusterAddresses } from '../contract/model/clusterAddresses.ts';
import type { FleetDelta, FleetRecords, FleetSnapshot } from '../contract/model/fleet.ts';
import type { FleetError } from '../contract/model/fleetError.ts';
import type { GuestDetail } from '../contract/model/guestDetail.ts';
import type { LoadTimeframe } from '../contract/model/loadTimeframe.ts';
import type { PveList, PveListName } from '../pve/clusterLists.ts';
import type { ClusterPaths } from './clusterPaths.ts';

/** Proxmox lists the HA reference is made from. */
export type ClusterList = Extract<
  PveListName,
  'status' | 'resources' | 'nodes' | 'haStatus' | 'haResources' | 'haGroups' | 'haRules'
>;

/**
 * One list of one cluster. `notOffered`: this Proxmox version has no such model (501 for rules on PVE 8);
 * `movedToRules`: groups were migrated (PVE 9's 500). Neither is a failure, and both are different from "no rows".
 */
export type Reading<List extends PveListName = PveListName> =
  | PveList<List>
  | { readonly state: 'notOffered' | 'movedToRules' }
  | FailedReading;

export interface FailedReading {
  readonly state: 'failed';
  readonly error: FleetError;
}

/** Where a cluster can be reached, as selectors see it. */
export interface EndpointAddress {
  /** Number of the endpoint in the order of the configuration, from 1 over all clusters. */
  readonly endpointId: number;
  readonly host: string;
  readonly port: number;
}

/** Reads one cluster: failover between its endpoints, deadlines, and one shared call for simultaneous askers. */
export interface ClusterReader {
  /** Name in the configuration. */
  readonly key: string;
  readonly addresses: readonly EndpointAddress[];
  /**
   * Name for `cluster_name`: the Proxmox cluster's, the node's when standalone, the configured key when neither could be
   * learned. Costs a call only until it is known.
   */
  name(): Promise<string>;
  /**
   * Never rejects. Those who ask while a call is under way share it, and what was read a moment ago may be the answer.
   *
   * @param isAnew Proxmox is asked in any case.
   */
  read<List extends ClusterList>(list: List, isAnew?: boolean): Promise<Reading<List>>;
  /** What is known of how long a list takes. */
  pace(list: ClusterList): ListPace;
}

/** How long a list of a cluster takes, so that askers of several clusters know for which one waiting makes sense. */
export interface ListPace {
  /** How long it takes when it is answered, milliseconds, single long answers aside; `null` before it ever was. */
  readonly usualMs: number | null;
  /**
   * What it, or its whole cluster, failed with last, when that kept the askers waiting: nobody else need wait to hear it
   * again while it is tried. `null` once it was answered, or failed quickly.
   */
  readonly slowFailure: FleetError | null;
  /** How long the call that is under way has been out, milliseconds; `null` when there is none. */
  readonly underWayMs: number | null;
}

/** Keeps the picture of the whole fleet. */
export interface FleetCollector extends Disposable {
  readonly readers: readonly ClusterReader[];
  /** Last known picture; does no I/O. Clusters never read are present with mode `undefined`. */
  snapshot(): FleetSnapshot;
  /** The same of one cluster alone; `null` when no cluster has that key. They are never changed, only replaced. */
  records(clusterKey: string): FleetRecords | null;
  /** One event per change, `seq` growing by one. */
  readonly onDidChange: Event<FleetDelta>;
  /**
   * Keeps the poll loops running while at least one handle is held; with `ties`, guests' configurations are read as well, in
   * the background.
   */
  watch(options?: { readonly ties: boolean }): Disposable;
  /** Reads one or all clusters now; resolves with the keys that answered, once each answered or failed. */
  refresh(clusterKey?: string): Promise<string[]>;
  /**
   * Makes sure the picture is at most `maxAgeMs` old where that can be had: waits for clusters that need reading, but
   * not for one that is known to fail, and not longer than `waitMs` for any. With a key it is about that cluster alone.
   */
  ensureFresh(maxAgeMs: number, waitMs: number, clusterKey?: string): Promise<void>;
  /**
   * Reads what ties these guests of a cluster to their nodes, where it is not known or too old. Waits for it, but not longer
   * than `waitMs`; what cannot be read stays unknown.
   */
  ensureTies(clusterKey: string, vmids: Iterable<number>, waitMs: number): Promise<void>;
  /** Takes a list of the cluster's tasks that somebody read: configurations that they changed are read anew. */
  noteTasks(clusterKey: string, reading: Reading): void;
  /** Puts who has taken notice of which alarm into the record of a cluster. */
  setAcknowledgements(clusterKey: string, list: readonly SharedAcknowledgement[]): void;
  /** Reads a guest where the picture has it; make sure that is fresh. `null` when no cluster has that key. */
  guestDetail(clusterKey: string, vmid: number, timeframe: LoadTimeframe): Promise<GuestDetail | null>;
  /** Reads paths of a cluster beside its rounds, for whoever asks for more than its records. `null` when no cluster has that key. */
  paths(clusterKey: string): ClusterPaths | null;
  /** Asks the cluster for its nodes' addresses and certificates. `null` when no cluster has that key. */
  addresses(clusterKey: string): Promise<ClusterAddresses | null>;
}
