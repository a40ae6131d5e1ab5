import type { Cluster, ClusterEndpoint, QuorumView } from '../../../contract/model/cluster.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { UnexpectedStop } from '../../../contract/model/guests/unexpectedStop.ts';
import type { MissingPrivilege } from '../../../contract/model/missingPrivilege.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import type { BackupAvailability } from '../../../contract/model/storage/backupAvailability.ts';
import type { BackupStatus } from '../../../contract/model/storage/backupStatus.ts';
import type { Ceph } from '../../../contract/model/storage/ceph.ts';
import type { DiskHealth } from '../../../contract/model/storage/diskHealth.ts';
import type { FailedBackup } from '../../../contract/model/storage/failedBackup.ts';
import type { UnlistedObjects } from '../../../contract/model/unlistedObjects.ts';
import type { PveThinPool } from '../../../pve/storageRecords.ts';
import type { KnownLocalResources } from './localResourceRecords.ts';
import type { KnownReplication } from './replicationRecords.ts';

/** Types for the data that a cluster's records are built from, in addition to the polled Proxmox lists. */

/** Slowly changing cluster data that is read in the background. Fields are `null` until they have been read. */
export interface KnownMetadata {
  /** The privileges that the credential lacks for reading the whole cluster. */
  readonly missingReadPrivileges: readonly MissingPrivilege[] | null;
  /** The privileges that the credential lacks for operations. */
  readonly missingPrivileges: readonly string[];
  readonly missingOptionalPrivileges: readonly string[];
  readonly certificates: {
    /** The fingerprint of the cluster's CA. */
    readonly caFingerprint: string | null;
    readonly byNode: ReadonlyMap<string, string>;
    /** The certificate that expires first, among those that are overdue for renewal if there are any. */
    readonly mostUrgent: {
      readonly node: string;
      /** In epoch milliseconds. */
      readonly endMs: number;
      readonly lifetimeMs: number | undefined;
      readonly isCustom: boolean;
    } | null;
    /** The nodes whose expiration is unknown. */
    readonly unreadNodes: readonly string[];
  } | null;
  readonly failedBackups: readonly FailedBackup[] | null;
  readonly backups: BackupStatus | null;
  /** Guests that stopped without a task that requested it. */
  readonly unexpectedStops: readonly UnexpectedStop[];
  readonly failedStarts?: Cluster['failedStarts'];
  /** The VMIDs of stopped guests for which it is not known yet whether a task stopped them. */
  readonly unexplainedStops: readonly number[];
  readonly taskListError: FleetError | null;
  readonly missedStarts: readonly number[];
}

export const emptyMetadata: KnownMetadata = {
  missingReadPrivileges: null,
  missingPrivileges: [],
  missingOptionalPrivileges: [],
  certificates: null,
  failedBackups: null,
  backups: null,
  unexpectedStops: [],
  unexplainedStops: [],
  taskListError: null,
  missedStarts: [],
};

/** The last known disk data of one node. */
export interface KnownNodeDisks {
  readonly health: DiskHealth;
  readonly zfsCacheBytes: number | null;
  /** By storage name. */
  readonly thinPools: ReadonlyMap<string, PveThinPool>;
  /** The names of the ZFS storages that reserve space for VM disks. */
  readonly thickStorages?: readonly string[];
  /** The unused space that is not available, by storage. A shared storage is read on only one of its nodes. */
  readonly reservedBytes: ReadonlyMap<string, number>;
}

/** The inputs for building a cluster's records, in addition to its Proxmox lists. */
export interface RecordInputs {
  readonly key: string;
  readonly onlyMyGuests?: boolean;
  readonly nowMs: number;
  readonly pveVersion: string | null;
  readonly views: readonly QuorumView[];
  /** Returns the fields of a node's record that come from its history. */
  readonly nodeHistory?: (
    node: string,
  ) => Pick<ClusterNode, 'shutdownSinceMs' | 'statistics' | 'bootedAtMs' | 'returnedAtMs' | 'ownReport'>;
  readonly endpoints: readonly ClusterEndpoint[];
  readonly freshness: {
    readonly lastSuccessMs: number | null;
    readonly lastAttemptMs: number | null;
    readonly consecutiveFailures: number;
    readonly intervalMs: number | null;
    readonly error: FleetError | null;
  };
  /** The key of another configured cluster that is the same Proxmox cluster. */
  readonly duplicateOf: string | null;
  readonly localResources: KnownLocalResources;
  readonly replication?: KnownReplication;
  readonly metadata: KnownMetadata;
  readonly inventory?: {
    readonly unlisted: UnlistedObjects | undefined;
    readonly unreadGuestCount?: number;
    readonly missingPrivileges: readonly MissingPrivilege[];
  };
  readonly ceph?: Ceph | null;
  /** Whether each guest has a usable backup, by VMID. */
  readonly guestBackups?: ReadonlyMap<number, BackupAvailability>;
  /** The VMIDs that have the tag of a test restore, but are not unused copies. */
  readonly copiesInUse?: ReadonlySet<number>;
  /** The VMIDs of the guests whose recovered copy runs in their place. */
  readonly replacedGuests?: ReadonlySet<number>;
  /** The kinds of advisories that are marked as intended, by VMID. */
  readonly intendedAdvisories?: ReadonlyMap<number, string[]>;
  /** The disk data by node name. */
  readonly disks?: ReadonlyMap<string, KnownNodeDisks>;
}
