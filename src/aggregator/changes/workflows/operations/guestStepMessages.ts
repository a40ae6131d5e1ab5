import { defineFindings, informs, later, outage } from '../../../../contract/operate/findingCatalog.ts';

/** Blockers, recovery hints and option choices of the operations on a guest. */
export const guestStepMessages = defineFindings('guestStep', {
  isTemplate: '{guest} is a template.',
  wrongState: '{guest} is {status}.',
  leftLocked: 'See the task log, then unlock the guest in Proxmox before you try again.',
  shuttingDown: '{guest} is shutting down. Wait for it to stop, then start it.',
  pausedAgain:
    'It was paused again, because it still cannot write to a disk. Free space on its storage or repair it, and then resume the guest.',
  pausedCannotStart: '{guest} is paused. Resume it instead.',
  pausedCannotShutDown: '{guest} is paused and cannot shut down. Resume or stop it.',
  timeoutReached:
    '{guest} took longer than the timeout of {seconds}s, so Proxmox has probably powered it off without a clean shutdown. Check its data, and find out what delays its shutdown.',
  startAfterFailedReboot: 'Start the guest again.',

  noBackupStorage: 'The API token cannot see any backup storage on node {node}.',
  noVmDiskStorage: 'The API token cannot see any storage for VM disks on node {node}.',
  noContainerStorage: 'The API token cannot see any storage for container volumes on node {node}.',
  storageFree: '{free} free',
  storageTooSmall: '{free} free, {needed} needed',

  notRestartedAfterBackup:
    'The backup is complete, but the guest did not start again. Start it to see the error.',
  backupCanceled: 'No backup was created.',
  backupLimit:
    '{guest} has reached the retention limit of {limit} {limit:backup|backups} on {storage}. Create a protected backup, which does not count toward the limit, choose another storage, or run its job in Proxmox.',
  protectedBackupLimit:
    '{guest} has reached the limit of {limit} protected {limit:backup|backups} on {storage}. Delete one in Proxmox, or choose another storage.',
  stopModeBlockedByHa:
    'Proxmox cannot stop {guest} for a backup because HA is set to keep it running. Use snapshot mode, or shut the guest down first.',

  cloneStaysOff: informs(
    'Start at boot',
    'Off for the clone',
    'Start at boot will be turned off for the clone.',
  ),
  cloneStartsAtBoot: 'The clone still has Start at boot, so turn that off before its node reboots. {error}',
  cloneCanceled: 'Check the storage for disks left behind by the unfinished clone.',
  linkedCloneNeedsTemplate: '{guest} is not a template, so it cannot be used for a linked clone.',
  cloneOfRunningContainer:
    '{guest} is running, and Proxmox cannot clone a running container. Shut it down first.',

  diskMoveCanceled: 'The disk was not moved. Check the target storage for a partial copy.',
  containerProtected:
    '{guest} is protected, so Proxmox will not move its volumes. Turn off its protection first.',
  containerNotStopped:
    '{guest} is {status}. Volumes can only be moved while the container is stopped. Shut it down first.',
  poolExists: 'The pool {pool} exists.',
  poolHidden: 'The pool of {guest} is not known. Grant Pool.Audit on /pool to the API token.',
  diskNotGrowable: '{guest} has no disk {disk} that Proxmox can grow. Check the name of the disk.',
  noGrowableDisks: 'The guest has no disk that Proxmox can grow.',
  diskWillGrow: informs(
    'Disk {disk}',
    '{current} → {size} GiB, and cannot shrink again',
    '{disk} will grow from {current} to {size} GiB.',
  ),
  sizeChoice: '{size}, which is {added} more',
  extendInsideVm: later(
    'File system',
    'Extend it inside the VM',
    'The VM can use the new space only after you extend its partition and file system, for example with growpart and resize2fs, or with Disk Management on Windows.',
  ),
  diskUnknown: '{guest} has no disk {disk}.',
  diskInSnapshot:
    'Snapshot {snapshot} of {guest} uses {disk}, so the original cannot be deleted. Delete the snapshot first.',
  storageNotForDisks:
    'Node {node} has no storage named {storage} that allows guest disks and that the API token may use. Choose another, or check its content types (Disk image for a VM, Container for a container) and the privilege Datastore.AllocateSpace.',
  rebootWithoutQuorum: outage(
    'Restart',
    'May stay off without quorum',
    '{offline} of {total} nodes are offline, so the cluster may have no quorum. Proxmox would then stop {guest} and refuse to start it again. Reboot it from inside, or wait for the nodes.',
  ),
  noDisks: 'The guest has no disks with a known size.',
  diskOnStorage: '{size} on {storage}',
  diskOnHost: '{size} on the host',
  diskChoiceInSnapshot: 'is used by snapshot {snapshot}, which must be deleted first',
  storageAlreadyHasDisk: 'already contains this disk',

  noPendingChanges: 'The guest has no pending changes.',
  revertChange: 'Keep {current} instead of {pending}',
  revertRemoval: 'Keep {current} instead of removing it',
  revertAddition: 'Leave unset instead of {pending}',
  revertNewDisk: 'Do not attach {pending}. It will remain as an unused disk until you remove it in Proxmox.',

  snapshotNameReserved: 'Proxmox reserves the snapshot name {name}. Choose another name.',
  memoryNotSavable: 'Proxmox cannot save the RAM of a VM with {key}. Take the snapshot without RAM.',
  containerSnapshotMemory: 'Container snapshots cannot include RAM.',
  snapshotExists: '{guest} already has a snapshot named {name}. Choose another name.',
  snapshotsUnsupported: 'The storage used by {guest} does not support snapshots. Create a backup instead.',
  noSnapshots: 'The guest has no snapshots.',
  snapshotTimeUnknown: 'time not checked',
  snapshotAge: '{age} ago',
  snapshotWithMemory: 'includes RAM',
  formatWithoutSnapshots:
    '{guest} cannot have snapshots because of the format of {disks}. In Proxmox, use Move Storage to convert to qcow2, or create a backup instead.',
  tpmFormatWithoutSnapshots:
    '{guest} cannot have snapshots because of the format of {disks}. A TPM state in qcow2 needs Proxmox VE 9.1. Move it to ZFS, LVM-thin or Ceph, or create a backup instead.',
  configured: 'Settings changed.',
  alreadyConfigured: 'The guest already has these settings.',
  settingsPending: 'These settings are already saved. If they are pending, stop and start the guest.',
  linkedCloneStorage:
    'A linked clone stays on the storage of its template. Omit the storage, or make a full clone.',
});
