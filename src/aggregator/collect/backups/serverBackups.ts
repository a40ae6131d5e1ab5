import type { BackupCopy } from '../../../contract/model/storage/backupCopy.ts';
import type { BackupListing } from './backupListing.ts';

/** The interface through which a cluster's backup tracker reads the monitored backup servers. */

/** The backups of one guest in a namespace of a backup server. */
export interface ServerListing
  extends Pick<BackupCopy, 'server' | 'datastore' | 'namespace' | 'staleReason'> {
  /** Its volumes have the IDs that they have on the cluster's storage. Its node is empty. */
  readonly listing: BackupListing;
  readonly listedAtMs: number;
}

/** A guest's synced copies in one place. */
export interface SyncedListing extends ServerListing, Pick<BackupCopy, 'behindSinceMs' | 'isJobOff'> {
  /** The cluster's own storage for that place, if it has one. */
  readonly storage: string | null;
  /** Whether they may be the backups of another cluster's guest with the same VMID. */
  readonly isUnconfirmed?: boolean;
}

/** What the backup servers know about one cluster's backups. */
export interface ServerBackups {
  /** The servers that keep its backups or their copies. */
  readonly servers: readonly string[];
  /** Returns where a storage is, or `null` if it is not on a monitored server. */
  placeOf(storage: string): Pick<BackupCopy, 'server' | 'datastore' | 'namespace'> | null;
  /** Whether the server's list is current, and can replace the storage's own list for a guest. */
  covers(storage: string, vmid: number): boolean;
  /** Returns the last known backups, or `null` if they are unknown or may be another cluster's. */
  listingOf(storage: string, vmid: number): ServerListing | null;
  /** Returns the VMIDs that have backups where a storage is. */
  vmidsOn(storage: string): number[];
  /** Replaces the verifications in a storage's own list with those that really took place there. */
  correct(listing: BackupListing, vmid: number): BackupListing;
  /** Whether another cluster writes backups with this VMID to the same place as the same user. */
  isContested(storage: string, vmid: number): boolean;
  /**
   * Returns plain data about what can change while this object stays the same: whether the lists are stale,
   * and which guests are contested.
   */
  currentState(guests: readonly { readonly vmid: number }[]): unknown;
  copiesOf(vmid: number): SyncedListing[];
}
