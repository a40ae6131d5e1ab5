import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the advisories, and of what could not be checked. */
export const advisoryMessages = defineMessages('advisory', {
  storageFull: '{storage} will be full in about {days} {days:day|days}.',
  storageFullToday: '{storage} will be full within a day.',
  storageFullSoon: '{storage} will be full within 30 days.',
  datastore: 'Datastore {datastore} on {server}',
  storageGrowth: 'It grows by {size} per day.',
  lockOwnersHidden:
    '{guests} {count:is|are} locked, and the token cannot see whether a task is still running. If the lock stays, ask your Proxmox administrator.',
  noBackup: '{guests} {count:has|have} no usable backup.',
  backupsAtRisk: 'The backups of {guests} are at risk.',
  outsideJobs: '{guests} {count:is|are} in no backup job, so {count:its|their} backups are aging.',
  backupGaps: 'The backups of {count} {count:guest|guests} are missing or at risk.',
  guestCount: '{count} guests',
  backupOnSameHardware: '{guests} {count:is|are} on the same pool or server as {count:its|their} backups.',
  backupOnSameHardwareDetail: 'One failure would destroy both. Add a backup job to other hardware.',
  jobKeepsAll: 'The backup job {job} keeps all backups, and will fill {storage}.',
  jobKeepsAllDetail: 'The storage grows by about {size} a day, which leaves about {days} {days:day|days}.',
  retentionsNotChecked: 'The retention of the backup jobs could not be checked.',
  stoppedCopies: '{guests} {count:has|have} a backup copy that is no longer updated.',
  stoppedCopiesDetail:
    'Its job was disabled or removed. Restore the job. Delete the copy only if other hardware has current backups.',
  backupLocationUnknown: '{guests} may be on the same pool or server as {count:its|their} backups.',
  backupLocationUnknownDetail:
    'Declare where the backups are in the location settings, or add a job that writes to other hardware.',
  unsavedDisks: '{guests} {count:has a disk|have disks} that no backup contains yet.',
  unsavedDisksDetail: 'Run a backup, or wait for the next one.',
  misnamedDisks: '{guest} has {count:a disk that is|disks that are} named after VMID {owners}.',
  misnamedDisksDetail: 'Deleting a guest with that VMID can delete {volumes}. Replication skips such a disk.',
  survivingDisks:
    '{guest} was recovered without {count:a disk that remains|disks that remain} under its former VMID {vmid}.',
  survivingDisksDetail:
    'Deleting a guest with that VMID can delete {volumes}, which may be newer than any backup.',
  survivorsNotChecked: 'The disks under the former VMIDs of recovered guests could not be checked.',
  excludedDisks: '{guests} {count:has a disk that its|have disks that their} backups omit.',
  failureTolerance: 'A node failure would not be tolerated.',
  testCopy: '{guest} is the copy from a test restore, and uses space until it is deleted.',
  testCopies: '{count} copies from test restores use space until they are deleted.',
  expiredSnapshots: '{count} {count:snapshot|snapshots} named {name} {count:is|are} past the removal date.',
  oldSnapshots: '{guests} {count:has a snapshot|have snapshots} older than {days} days.',
  rebootPending: '{count} {count:node needs|nodes need} a reboot to run the new kernel.',
  untestedVersion:
    'Proxmox VE {release} is newer than {tested}, the newest version that Proxbox was tested with.',

  dataNotCurrent: 'Nothing was checked, because the data is not current.',
  storagesNotChecked: 'The growth of {names} is unknown.',
  backupsNotChecked: 'The backups of {count} {count:guest|guests} could not be checked.',
  guestsNotChecked: 'The snapshots and disks of {count} {count:guest|guests} could not be read.',
  rebootsNotChecked: 'Could not determine whether {names} {count:needs|need} a reboot.',
  toleranceNotChecked: 'Could not determine whether a node failure would be tolerated.',
  historyNotLoaded: 'The history has not been loaded yet.',
  dismissalsUnavailable: 'Silenced items are shown, because the store could not be read.',
  unknownItem: 'This item no longer needs attention. Reload the list.',
});

/** The buttons and instructions that fix the advisories. */
export const advisoryFixMessages = defineMessages('advisoryFix', {
  showStorage: 'Show Usage',
  showGuests: 'Show Guests',
  showBackups: 'Show Backups',
  showSnapshots: 'Show Snapshots',
  showRequest: 'Show Request',
  editHardware: 'Edit Hardware…',
  reboot: 'Reboot {node}…',
  showFixes: 'Show Fixes',
  editJobs: 'Open Backup Jobs',
  addToJob: 'Also add the guests to a backup job, so that they keep getting backups.',
  addBackupStorage: 'Add a backup storage on other hardware in Proxmox, and then a job that writes to it.',
  backUpOnNode:
    'Proxmox never backs up a bind mount or a virtiofs share. Back up its directory on the node, as with proxmox-backup-client, or copy its data to a volume.',
  chooseJob: 'Add the guests to a backup job.',
  findCause: 'Open the backups, which state the cause for each guest.',
  renameDisks: 'Rename Disks…',
  renameAdvice:
    "Shut the guest down first, or the command does nothing. It renames the disks in place, but copies a container's root disk and any .subvol volume. If it fails, fix the cause and continue with the failed step. Do not delete the temporary VM 999999 while it has a disk.",
  moveMisnamed:
    'Move the disk to another storage, and choose to keep the original. A command that renames it in place is offered once no snapshot or other guest can be using it.',
  attachSurvivor:
    'Attach the disk to the guest as root, with "qm set" or "pct set". Proxbox then offers a command that renames it. If its data is not needed, delete it in Proxmox.',
  showStorages: 'Show Storages',
  oneAtATime: 'The form opens the first of them.',
  pruneDatastore:
    'On the backup server, lower the retention under Prune & GC Jobs, and run a garbage collection.',
  rebootNodes: 'Reboot {count} Nodes…',
  showUpdates: 'Show Updates',
});

/** What the mark of each kind of advisory declares. */
export const intendedMessages = defineMessages('intended', {
  noBackup: 'Needs No Backup',
  backupsAtRisk: 'Needs No Backup Job',
  backupOnSameHardware: 'Needs No Backup Elsewhere',
  stoppedCopies: 'Needs No Further Copy',
  failureTolerance: 'Needs No Failure Tolerance',
});
