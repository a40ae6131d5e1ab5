import { defineMessages } from '../../../base/messageCatalog.ts';

/** Progress titles, option descriptions, warnings and results of the operations on a guest. */
export const guestOperationMessages = defineMessages('guestOperation', {
  startProgress: 'Starting',
  started: 'Started.',
  resumeProgress: 'Resuming',
  resumed: 'Resumed.',
  shutdownProgress: 'Shutting down',
  shutdownWarning: "The guest's services will be unavailable until it is started again.",
  shutDown: 'Shut down.',
  rebootProgress: 'Rebooting',
  rebootWarning: "The guest's services will be unavailable during the reboot.",
  rebooted: 'Rebooted.',
  stopProgress: 'Stopping',
  stopWarning: 'The guest will be powered off immediately. Data not yet written to disk will be lost.',
  stopped: 'Stopped.',
  pauseProgress: 'Pausing',
  pauseWarning: 'The guest will be unresponsive until it is resumed. Its memory is preserved.',
  pauseNotForContainers: 'Proxmox cannot pause containers reliably.',
  paused: 'Paused.',
  resetProgress: 'Resetting',
  resetWarning:
    'The VM will restart immediately, without a clean shutdown. Data not yet written to disk will be lost.',
  resetNotForContainers: 'Containers cannot be reset. Stop and start the container instead.',
  reset: 'Reset.',

  migrateProgress: 'Migrating',
  targetNodeOption: 'Target node.',
  invalidNodeName: 'Enter a valid node name.',
  migrated: 'Migrated to {target}.',
  alreadyOnNode: 'Already on {target}.',

  snapshotProgress: 'Taking a snapshot of',
  snapshotNameOption: 'Name of the snapshot.',
  newSnapshotNameOption: 'Name of the snapshot. It includes the disks and configuration, but not the RAM.',
  snapshotDescriptionOption: 'Description of the snapshot.',
  snapshotMemoryOption: 'Also saves the RAM of a running VM.',
  snapshotNameLength: 'Enter 2 to 40 characters.',
  snapshotNameReserved: 'Proxmox reserves this name for the current state of the guest.',
  snapshotNameCharacters: 'Start with a letter, and use only letters, digits, hyphens and underscores.',
  snapshotDescriptionLength: 'Enter at most 1,000 characters.',
  snapshotTaken: 'Snapshot {name} created.',
  deleteSnapshotProgress: 'Deleting a snapshot of',
  deleteSnapshotWarning:
    'You will no longer be able to roll back to this snapshot. The guest is not affected.',
  snapshotDeleted: 'Snapshot {name} deleted.',
  snapshotAbsent: 'Snapshot {name} does not exist.',

  setPoolProgress: 'Changing the pool of',
  poolOption: 'Pool to move the guest to, or (none)',
  invalidPool: 'Enter the name of a pool.',
  poolSet: 'The pool is now {pool}.',
  poolAlreadySet: 'The pool is already {pool}.',
  poolWarning: 'Permissions and backup jobs that refer to a pool will follow this change.',
  revertProgress: 'Reverting pending changes of',
  revertSettingsOption:
    'Pending changes to discard. A running guest is not affected. For a stopped VM, Proxmox applies the other pending changes immediately.',
  invalidSettingName: 'Enter the name of a guest setting, such as memory.',
  revertOneAtATime: 'You can revert pending changes for only one guest at a time.',
  reverted: 'Reverted the pending changes to {settings}.',
  nothingPending: 'There are no pending changes to {settings}.',

  backupProgress: 'Backing up',
  backupStorageOption: 'Target storage for the backup.',
  backupModeOption:
    'Backup mode for a running guest. In `snapshot` mode (the default), the guest keeps running. A container is suspended briefly if its storage does not support snapshots.',
  backupProtectedOption:
    "Protects the backup from pruning. A protected backup does not count toward the storage's backup limit.",
  backedUp: 'Backed up to {storage}.',

  cloneProgress: 'Cloning',
  cloneNameOption:
    'Name of the new guest. The clone gets the next free VMID, a copy of the disks, and the same settings, including static IP addresses and the "Start at boot" option.',
  clonePoolOption: 'Pool to create the clone in',
  cloneLinkedOption: 'Shares the disks of a template instead of copying them.',
  invalidCloneName: 'Enter a valid DNS name with only letters, digits, dots and hyphens.',
  cloneOneAtATime: 'Only one guest can be cloned at a time because each clone needs its own name.',
  cloned: 'Cloned as {name}.',

  moveDiskProgress: 'Moving disk for',
  diskOption: 'Disk to move.',
  diskStorageOption: 'Target storage.',
  keepOriginalOption:
    'Keeps the source disk as an unused disk. By default, it is deleted once the copy is complete.',
  invalidDiskName: "Enter the name of one of the guest's disks, such as scsi0.",
  moveDiskOneAtATime: 'You can move disks for only one guest at a time.',
  diskMoved: 'Disk {disk} moved to {storage}.',
  diskAlreadyOnStorage: 'Disk {disk} is already on {storage}.',
  migrateStorageOption: 'Storage on the target node for local disks. Disks on shared storage are not moved.',
  invalidStorageName: 'Enter the name of one storage, such as local-lvm.',
});
