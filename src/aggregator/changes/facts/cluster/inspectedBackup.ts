import type { ListedBackup } from '../../../../contract/operate/restore.ts';
import type { SavedConfig } from '../../../../pve/savedConfig.ts';
import type { BackupListing } from '../../../collect/backups/backupListing.ts';

/** A backup in which Proxmox reports no damage. A failed test does not prevent another attempt to restore it as a new guest. */
export interface InspectedBackup {
  readonly listEntry: ListedBackup;
  /** The backups with the same VMID on its storage. */
  readonly listing: BackupListing;
  readonly config: SavedConfig;
}
