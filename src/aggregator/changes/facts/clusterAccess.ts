import type { Clock } from '../../../base/clock.ts';
import type { Quorum } from '../../../contract/model/cluster.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { ClusterReplication } from '../../../contract/model/storage/replicationJob.ts';
import type { ServedStorage } from '../../../contract/model/storage/storageNeeds.ts';
import type { ExplainedFinding } from '../../../contract/operate/findingCatalog.ts';
import type { GuestConditions } from '../../../domain/states/guestConditions.ts';
import type { ActiveMigration } from '../../../ha/prediction/checkOutage.ts';
import type { PveDeleteClient, PveEndpoint, PveParams } from '../../../pve/pveClient.ts';
import type { SavedCluster, VanishedGuests } from '../../collect/backups/backupInventory.ts';
import type { StoredEvidence } from '../../collect/backups/storedEvidence.ts';
import type { StaticAddressIndex } from '../../collect/guestConfigs/staticAddressIndex.ts';
import type { StartMonitor } from '../../collect/startMonitor.ts';
import type { ApprovalRequestRecord } from '../../store/repositories/approvalRequestRepository.ts';
import type { GuestMove, RecoveredGuest } from '../../store/repositories/recoveryRepository.ts';

/** Interfaces for reading and changing a cluster. Used by plans, operations and approval requests. */

/** What the aggregators that share the store are doing in a cluster. Proxmox shows it late or not at all. */
export interface WorkInProgress {
  /** The node that a rolling update has taken out of service. */
  readonly updatingNode: string | null;
  /** The rolling update, unless it is paused so that the user can handle an emergency. */
  readonly runningUpdate?: { readonly actor: string; readonly node: string } | undefined;
  readonly shuttingDownNodes: readonly string[];
  readonly migrations: readonly ActiveMigration[];
}

/** A backup that an open request or an unfinished run will restore. */
export interface NamedBackup {
  readonly volume: string;
  /** `null` for the work of another cluster, which the caller may not be allowed to view. */
  readonly by: { readonly request: number } | { readonly run: string } | null;
}

/** The MAC addresses of a guest, in uppercase. */
export interface MacOwner {
  /** `null` for a guest of another cluster, which the caller may not be allowed to view. */
  readonly vmid: number | null;
  readonly macs: readonly string[];
  /** The backup of an unfinished restore that asks to keep its addresses, and may not have read them yet. */
  readonly backup?: string | undefined;
}

/** The MAC addresses in all monitored clusters. */
export interface FleetMacs {
  readonly owners: readonly MacOwner[];
  /** The guests whose addresses are not known at all, as in {@link MacOwner.vmid}. */
  readonly unknownVmids: readonly (number | null)[];
}

/** A cluster of the fleet, with what is saved about it. The caller may not be allowed to view it. */
export interface MonitoredCluster {
  readonly api: ClusterApi;
  readonly isOwn: boolean;
  /** Whether it is another cluster whose last poll failed. */
  readonly isUnreachable: boolean;
  readonly saved: SavedCluster | null;
  readonly vanished: VanishedGuests['guests'];
}

/** Finds the originals and copies of recovered guests in all clusters. */
export interface CopySources {
  readonly ownKey: string;
  readonly clock: Clock;
  /** Newest first. Rejects if the store fails. */
  listRecovered(): Promise<readonly RecoveredGuest[]>;
  /** Returns the recoveries that have moved a guest with its disks. Rejects if the store fails. */
  listMoves(cluster: string): Promise<readonly GuestMove[]>;
  apiOf(cluster: string): ClusterApi | undefined;
  recordsOf(cluster: string): FleetRecords | null;
  readSaved(cluster: string): Promise<SavedCluster | null | undefined>;
}

/** Reads and changes one cluster through any reachable endpoint. Methods reject with `HttpFailure`. */
export interface ClusterApi {
  /** @param timeoutMs overrides the timeout for slow requests */
  get(path: string, timeoutMs?: number): Promise<unknown>;
  write(method: 'POST' | 'PUT', path: string, params: PveParams): Promise<unknown>;
  /** Like `get`, for a request whose failure says nothing about the endpoint, such as one for Ceph. Default: `get`. */
  getWithoutFailover?(path: string, timeoutMs?: number): Promise<unknown>;
  /** Sends a request for a node to its own addresses and through the cluster. Default: only `get`. */
  getByEveryRoute?(node: string, path: string, timeoutMs: number): Promise<unknown>[];
  /** Returns the endpoint that receives the files for a node. It never fails over. */
  uploadEndpoint?(node: string): Pick<PveEndpoint, 'get' | 'openUpload'>;
  /** Reports the status that a guest has at the end of an operation, which the cluster's list shows only later. */
  confirmStatus?(vmid: number, status: string): void;
  /** Returns the MAC addresses of the aggregator's machine, which may be a guest of this cluster. */
  localMacAddresses?(): Promise<readonly string[]>;
  /** Returns `null` without a store. Rejects if the store fails. */
  readWorkInProgress?(): Promise<WorkInProgress | null>;
  /** Returns the storage of each VMID that has backups, as far as that is known within a few seconds. */
  readBackedUpVmids?(locations: BackupLocations): Promise<ReadonlyMap<number, string>>;
  /** Returns the storage problems that alarms report, and that Proxmox's storage status does not show. */
  readStorageConditions?(): Promise<GuestConditions>;
  /** Returns the storages that guests serve, as far as that is known within a few seconds. */
  readServedStorages?(): Promise<readonly ServedStorage[]>;
  /** Like `readServedStorages`, without any request. */
  knownServedStorages?(): readonly ServedStorage[];
  /** Returns the last known VMIDs of the other clusters that are unreachable. Their guests may be restored here. */
  readLostVmids?(): Promise<readonly number[]>;
  /** Returns the replication as last polled, with the failovers that Proxmox does not record. */
  knownReplication?(): ClusterReplication | undefined;
  /** Has the collector read the stored timelines again, and check the backups and the lost guests against them. */
  reloadOwners?(): void;
  /** Returns the static addresses of the guests, as last read. */
  staticAddresses?(): StaticAddressIndex | undefined;
  /** Returns the monitoring of the guests' starts. */
  startMonitor?(): StartMonitor | undefined;
  /** Returns whether the backup server behind a storage has a prune job for it; `null` if that is unknown. */
  isPrunedByServer?(storage: string): Promise<boolean | null>;
  /** Returns the cluster, its nodes and its storages as last polled. */
  knownHardware?(): Pick<FleetRecords, 'clusters' | 'nodes' | 'storages'> | null;
  /** Reads the MAC addresses of the guests of all clusters, or else uses their last known ones. */
  readFleetMacs?(): Promise<FleetMacs>;
  /** Returns the MAC addresses that the unfinished restores of all clusters keep. Rejects if the store fails. */
  readClaimedMacs?(): Promise<readonly MacOwner[]>;
  /** Returns all clusters, including this one. Returns `null` or rejects if the store fails. */
  readMonitoredClusters?(): Promise<readonly MonitoredCluster[] | null>;
  /** Returns the open approval request of a guest. Rejects if the store fails. */
  findOpenRequest?(vmid: number): Promise<ApprovalRequestRecord | null | undefined>;
  /** Returns the backups that the work of all clusters will restore. Rejects if the store fails. */
  readNamedBackups?(): Promise<readonly NamedBackup[]>;
  readonly copySources?: CopySources;
  /** Whether a message may name another cluster. Only set if the message goes to the caller alone. */
  readonly canView?: ((cluster: string) => boolean) | undefined;
  /** Set if `root` will make the change, so that the token needs no right to. Collects the checks that it cannot make. */
  readonly forRoot?: { readonly unchecked: ExplainedFinding[] };
  /** Collects the findings of the rules that could not check one change. */
  readonly unchecked?: ExplainedFinding[];
  /** Whether the token is deliberately limited to some guests, so that it cannot read quorum, HA or others' tasks. */
  readonly onlyMyGuests?: boolean;
  /** `null` without a store. */
  readonly storedEvidence?: StoredEvidence | null;
}

/** A configured cluster with its API access. */
export interface IntentCluster {
  /** Name in the configuration. */
  readonly key: string;
  /** IDs of the cluster's endpoints, which requests can use as `endpoint_id`. */
  readonly endpointIds: readonly number[];
  /** The Proxmox users and tokens of its endpoints, as they appear in task ids. */
  readonly users: readonly string[];
  readonly api: ClusterApi;
  /** Returns the quorum device as last polled. Proxmox omits the device while its daemon is stopped. */
  knownQuorumDevice?(): Quorum['device'] | undefined;
  /** Sends DELETE requests. Only `irreversible/` and `operations/sendDelete.ts` may use it. */
  readonly deleteClient: PveDeleteClient;
}

/** The nodes and storages of a cluster, as far as listing its backups needs them. */
export interface BackupLocations {
  readonly nodes: readonly { readonly name: string; readonly online: boolean | null }[];
  readonly storages: readonly {
    readonly node: string;
    readonly storage: string;
    readonly content: readonly string[];
    readonly shared: boolean;
    readonly available: boolean;
  }[];
}
