import type { FleetError } from '../../../../contract/model/fleetError.ts';
import type { SettingChange } from '../../../../contract/model/history.ts';
import type { StorageSite } from '../../../../contract/model/storage/backupCopy.ts';
import type { GuestCoverage } from '../../../../contract/model/storage/backupCoverage.ts';
import type { ReplicationJob } from '../../../../contract/model/storage/replicationJob.ts';
import type { ListedBackup } from '../../../../contract/operate/restore.ts';
import type { Recovery } from '../../../../domain/effective/chooseRecovery.ts';
import type { StorageMap } from '../../../../domain/hardware/storageMap.ts';
import type { SavedGuest, VanishedGuests } from '../../../collect/backups/backupInventory.ts';
import type { SeriesIndex } from '../../../collect/backups/seriesIndex.ts';
import type { StorageConfig } from '../../../collect/storage/storageSites.ts';
import type { VmidTimelines } from '../../../collect/vmids/vmidTimeline.ts';

/** What the collector has read or saved. None of it needs a reply from the cluster. */
export interface RecoverySources {
  /** Returns the last known guests of a cluster, including those that a reinstallation has removed. */
  readSaved(cluster: string): Promise<SavedSource>;
  /** Returns the storages that a cluster had when it was last read, or before an open loss. */
  readStorages(cluster: string): Promise<StorageConfig[]>;
  /** Returns the changes that a guest's settings had in a period, oldest first. */
  readSettingChanges(
    cluster: string,
    vmid: number,
    sinceMs: number,
    untilMs: number,
  ): Promise<SettingChange[]>;
  /** Returns the last known guests of all clusters. */
  fleetGuests(): readonly SavedGuest[];
  /** Returns why the last poll of a cluster failed, or `null`. */
  errorOf(cluster: string): FleetError | null;
  /** Lists the replication jobs of a guest, with whether their target is known to be online; `null` if unknown. */
  replicas(guest: GuestCoverage): { readonly job: ReplicationJob; readonly isOnline: boolean }[] | null;
  /** Returns since when a node is known to be offline, or `null`. */
  offlineSinceMs(cluster: string, node: string | null): number | null;
  /** Returns the guests that ran on an offline node and are still down, wherever their configuration is now. */
  downVmids(cluster: string, node: string): number[];
  /** Compares a backup with the other ways to get back a guest of a lost node. */
  bestRecovery(guest: GuestCoverage, backup: ListedBackup): Recovery | null;
}

export interface SavedSource {
  readonly guests: readonly GuestCoverage[];
  readonly vanished: VanishedGuests['guests'];
  /** The nodes of the vanished guests, as they were before. */
  readonly formerNodes: VanishedGuests['nodes'];
  /** What the last survey has found about the owners of its backups. */
  readonly series: SeriesIndex | null;
  /** The past of its VMIDs, as far as it was watched. */
  readonly timelines: VmidTimelines;
  readonly storages: readonly StorageSite[];
  readonly map: StorageMap | null;
  readonly hasAllGuests: boolean;
  readonly lastSeenMs: number;
}
