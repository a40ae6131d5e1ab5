import type { Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Suppressions } from '../../contract/model/alarms/acknowledgement.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { ClusterAddresses } from '../../contract/model/clusterAddresses.ts';
import type { FleetDelta, FleetRecords, FleetSnapshot } from '../../contract/model/fleet.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { GuestDetail } from '../../contract/model/guests/guestDetail.ts';
import type { LoadTimeframe } from '../../contract/model/loadTimeframe.ts';
import type { PveList, PveListName } from '../../pve/clusterLists.ts';
import type { ClusterApiClient } from './clusterApiClient.ts';
import type { GuestConfigCache } from './guestConfigs/guestConfigCache.ts';
import type { StaticAddressIndex } from './guestConfigs/staticAddressIndex.ts';
import type { StartMonitor } from './startMonitor.ts';

/** The interfaces through which the HTTP routes and the timeline read cluster data. `collect/` implements them. */

/** The Proxmox lists that the proxbox-api-compatible routes are built from. */
export type ClusterList = Extract<
  PveListName,
  'status' | 'resources' | 'nodes' | 'haStatus' | 'haResources' | 'haGroups' | 'haRules'
>;

/**
 * The result of reading one list of one cluster. `unsupported` means that this Proxmox version lacks the list (501 for
 * rules on PVE 8). `movedToRules` means that HA groups were migrated (500 on PVE 9). Neither is a failure, and both
 * differ from an empty list.
 */
export type ListResult<List extends PveListName = PveListName> =
  | PveList<List>
  | { readonly state: 'unsupported' | 'movedToRules' }
  | FailedListResult;

export interface FailedListResult {
  readonly state: 'failed';
  readonly error: FleetError;
}

/** An address of a cluster, as matched by endpoint selectors. */
export interface EndpointAddress {
  /** The position of the endpoint in the configuration, counted from 1 across all clusters. */
  readonly endpointId: number;
  readonly host: string;
  readonly port: number;
}

/** Reads one cluster, with endpoint failover, timeouts and deduplication of concurrent requests. */
export interface ClusterReader {
  /** The cluster's name in the configuration. */
  readonly key: string;
  readonly addresses: readonly EndpointAddress[];
  /**
   * Returns the value for `cluster_name`: the Proxmox cluster name, the node name if standalone, or the configured
   * key if neither is known. Sends a request only until the name is known.
   */
  name(): Promise<string>;
  /**
   * Reads a list. Never rejects. Concurrent callers share one request, and a recent response may be reused.
   * @param bypassCache always send a request to Proxmox.
   */
  read<List extends ClusterList>(list: List, bypassCache?: boolean): Promise<ListResult<List>>;
  /** Returns timing statistics for a list. */
  timing(list: ClusterList): ListTiming;
}

/** Timing statistics for a list, which callers use to decide how long to wait for a cluster. */
export interface ListTiming {
  /** The typical response time, ignoring outliers. `null` before the first response. */
  readonly typicalMs: number | null;
  /**
   * The last failure of this list or its cluster, if it was slow. Callers can report it instead of waiting for the
   * retry. `null` after a response or a fast failure.
   */
  readonly slowFailure: FleetError | null;
  /** How long the current request has been in flight, or `null` if there is none. */
  readonly inFlightMs: number | null;
}

/** Maintains the current state of all clusters. */
export interface FleetCollector extends Disposable {
  readonly readers: readonly ClusterReader[];
  /** Returns the last known state without any I/O. Clusters that were never read have the mode `undefined`. */
  snapshot(): FleetSnapshot;
  /** Returns the records of one cluster, or `null` for an unknown key. Records are immutable. */
  records(clusterKey: string): FleetRecords | null;
  /** Returns the monitoring of a cluster's starts, or `undefined` for an unknown key. */
  startMonitor(clusterKey: string): StartMonitor | undefined;
  /** Returns the static addresses of a cluster's guests, or `undefined` for an unknown key. */
  staticAddresses(clusterKey: string): StaticAddressIndex | undefined;
  /** Fires once per change. `seq` increases by one each time. */
  readonly onDidChange: Event<FleetDelta>;
  /**
   * Keeps polling while at least one handle is held. With `guestConfigs`, guest configurations are also read in the
   * background.
   */
  watch(options?: { readonly guestConfigs: boolean }): Disposable;
  /**
   * Reads one or all clusters now. Resolves with the keys of those that responded, once all have responded or failed.
   * @param includesStorageHealth also starts reading disks, replication and backups, which is expensive for the nodes.
   */
  refresh(clusterKey?: string, includesStorageHealth?: boolean): Promise<string[]>;
  /**
   * Reads clusters whose data is older than `maxAgeMs`, and waits for them for up to `waitMs`. It does not wait for
   * clusters that are known to be failing. With a key, only that cluster is checked.
   */
  ensureFresh(maxAgeMs: number, waitMs: number, clusterKey?: string): Promise<void>;
  /**
   * Reads the local resources of these guests if they are missing or stale, and waits for up to `waitMs`. Guests that
   * cannot be read stay unknown. Also reads Ceph, and the guests that may freeze if `failedNodes` go down.
   */
  ensureLocalResources(
    clusterKey: string,
    vmids: Iterable<number>,
    waitMs: number,
    failedNodes?: readonly string[],
  ): Promise<void>;
  /** Processes a cluster's task list. Guest configurations that these tasks changed are read again. */
  recordTasks(clusterKey: string, result: ListResult): void;
  /** Stores acknowledgements, silences and intentionally-off marks in a cluster's record. */
  setSuppressions(clusterKey: string, suppressions: Suppressions): void;
  /** Stores the storages that will be full soon in a cluster's record. */
  setFillingStorages(clusterKey: string, itemIds: string[]): void;
  /** Stops reporting lost guests whose dismissal has been stored. */
  dismissLostGuests(clusterKey: string, vmids: readonly number[]): Promise<void>;
  /** Stores the state of a cluster's rolling update in its record. */
  setRollingUpdate(
    clusterKey: string,
    run: Pick<Cluster, 'blockedRollingUpdate' | 'updatingNode' | 'rollingUpdate'>,
  ): void;
  /**
   * Reads a guest's details from the node in its record, so call `ensureFresh` first. Returns `null` for an unknown
   * key.
   */
  guestDetail(clusterKey: string, vmid: number, timeframe: LoadTimeframe): Promise<GuestDetail | null>;
  /** Returns a client for arbitrary GET requests to a cluster, or `null` for an unknown key. */
  apiClient(clusterKey: string): ClusterApiClient | null;
  /** Returns the usage of a guest's fullest file system, as it was last reported. */
  diskRatio(clusterKey: string, vmid: number): number | null;
  /** Returns the guest configuration cache of a cluster, or `null` for an unknown key. */
  guestConfigCache(clusterKey: string): GuestConfigCache | null;
  /** Updates the replication jobs in a cluster's record if they are older than `maxAgeMs`. Waits only briefly. */
  loadReplication(clusterKey: string, maxAgeMs: number): Promise<void>;
  /** Reads the addresses and certificates of a cluster's nodes. Returns `null` for an unknown key. */
  addresses(clusterKey: string): Promise<ClusterAddresses | null>;
}
