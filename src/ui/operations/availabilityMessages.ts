import { defineMessages } from '../../base/messageCatalog.ts';

/** Reasons why an operation is not available. */
export const availabilityMessages = defineMessages('availability', {
  missingPermission: 'This requires the {role} role on {connection}. Ask an administrator for it.',
  clusterReadOnly: '{cluster} is read-only in Proxbox.',
  missingPrivilege:
    "The cluster's API token does not have the {privilege} privilege on {path}. Grant it in Proxmox, then run Refresh Clusters.",
  missingOptionalRole:
    "The cluster's API token does not have the {privilege} privilege. Grant the optional role {role} in Proxmox, then run Refresh Clusters.",
  noQuorum: 'The cluster has no quorum.',
  haNeedsQuorum: 'HA settings cannot be changed without quorum. Bring the offline nodes back online first.',
  isTemplate: 'The guest is a template.',
  isContainer: 'This operation is not available for containers.',
  alreadyManaged: 'The guest is already managed by HA.',
  notManaged: 'The guest is not managed by HA.',
  guestStatus: 'The guest is {status}.',
  guestNodeOffline: "The guest's node is offline.",
  inErrorState: 'The HA resource is in the error state. Recover it first.',
  notInErrorState: 'The HA resource is not in the error state.',
  haDisarmed: 'HA is {state}. Arm HA first.',
  locked: 'The guest is locked ({lock}).',
  nodeOnline: 'The node is already online.',
  nodeOffline: 'The node is offline.',
  noneAvailable: 'No operations are available. {reason}',
  someUnavailable: 'Cannot run {commands}. {reason}',
  drainNode: 'Drain Node',
  recover: 'Recover',

  lockBackup: 'A backup is running, or an aborted backup did not release the lock.',
  lockClone: 'The guest is being cloned, or cloning was interrupted.',
  lockCreate: 'The guest is being created, or its creation was interrupted.',
  lockMigrate: 'The guest is being migrated, or a migration was interrupted.',
  lockRollback:
    'The guest is being rolled back to a snapshot, or a rollback was interrupted. Its disks may be inconsistent.',
  lockSnapshot: 'A snapshot is being taken.',
  lockSnapshotDelete: 'A snapshot is being deleted.',
  lockSuspending: 'The guest is being suspended to disk.',
  lockSuspended: 'The guest is suspended to disk. Start it to resume.',
  lockDisk: 'A disk operation is in progress.',
  lockMounted: "The guest's disks are mounted on the node.",
  lockTrim: "The guest's disks are being trimmed.",
  lockDestroyed: 'The guest was being destroyed. Its disks may already be deleted.',
  lockOther: 'A Proxmox task has locked the guest.',
  tokenReadOnly: "The cluster's API token cannot make changes.",
  noSnapshots: 'The guest had no snapshots when it was last checked.',
});
