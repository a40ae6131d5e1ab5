import {
  defineFindings,
  informs,
  losesData,
  outage,
  risky,
} from '../../../../../contract/operate/findingCatalog.ts';

/** Blockers, side effects and results of a restore over an existing guest. */
export const overwriteMessages = defineFindings('overwrite', {
  label: 'restore',
  notOverwritten: 'The guest was not overwritten.',
  backupChanged:
    'Backup {volume} has changed since this request was submitted. Reject this request and create a new one.',

  excludedVolumeDeleted: risky(
    'data_loss',
    losesData(
      'Not in backup',
      '{key} will be deleted for good',
      '{key} ({volume}) is not in the backup and will be deleted with all its data.',
    ),
  ),
  excludedDiskReplaced: risky(
    'data_loss',
    losesData(
      'Not in backup',
      '{key} will be replaced by another disk',
      '{key} ({volume}) is excluded from backups, and the backup has another disk under that name. It will be deleted with all its data.',
    ),
  ),
  excludedDiskDetached: outage(
    'Not in backup',
    '{key} will be detached',
    '{key} ({volume}) is not in the backup. It will be kept as an unused disk.',
  ),
  diskReplaced: informs(
    'Disk',
    '{key} will be replaced',
    '{key} ({volume}) will be deleted and restored from the backup.',
  ),
  diskRestoredToOtherStorage: informs(
    'Disk',
    '{key} will be replaced on {storage}',
    '{key} ({volume}) will be deleted and restored to a different storage ({storage}).',
  ),
  snapshotsDeleted: losesData(
    'Snapshots',
    '{count} {count:snapshot|snapshots} will be deleted',
    '{count} {count:snapshot|snapshots} will be deleted: {names}.',
  ),
  staysStopped: informs('Power', 'Stays off', 'The guest is stopped and will stay off.'),
  mustBeStopped: outage(
    'Downtime',
    'Must be shut down, and stays off',
    'The guest must be shut down before the request is executed. It will stay off afterward.',
  ),
  otherSettingsReplaced: informs(
    'Also replaced',
    'Notes, pending changes and firewall rules',
    'Pending changes will be discarded, and the notes will be replaced. If the backup contains firewall rules, they will replace the current rules.',
  ),

  testsFirst: informs(
    'First',
    'Tests the backup, then deletes the test copy',
    'The backup is first restored to a temporary copy, which is never started and is then deleted. If that restore fails, the guest is not overwritten.',
  ),
  backsUpFirst: informs(
    'First',
    'Backs up the guest to {storage}',
    'The backup cannot be tested, so the guest is first backed up to {storage}. No other backup is pruned.',
  ),
  unproven: risky(
    'unproven_backup',
    losesData(
      'Backup',
      'Untested; if it is corrupt, the guest is lost',
      'The backup was not verified or tested in the last week, and Proxmox deletes the disks before it reads the backup.',
    ),
  ),
  cannotTest: 'The backup cannot be tested: {reason}',
  cannotBackUp: 'The guest cannot be backed up first: {reason}',
  diskExcluded: 'Its backups exclude {key}.',
  lastBackupFailed: 'Its last backup failed.',
  noRoomForBackup: 'No backup storage has {size} free.',
  sharesData: 'A new backup on {storage} would share its data with the untested one.',
  backupSizeUnknown: 'The size of its disks is unknown.',
  unprovenSinceApproval: 'Make room and execute the request again, or reject it and create a new one.',
  testFailed: 'The test of the backup failed.',
  backupFailed:
    'The guest could not be backed up first. To overwrite it without a backup, reject this request and create a new one.',

  guestRemoved:
    'The restore failed: {error}. Proxmox removed {guest}, and its data may be lost. Check the task log, then restore a backup to VMID {vmid}.',
  disksLost:
    'The restore failed: {error}. Proxmox had already deleted the disks and settings of {guest}. Check the task log, then restore another backup. If the guest was backed up first, that is the newest one.',
});
