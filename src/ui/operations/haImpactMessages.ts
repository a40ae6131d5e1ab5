import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts that describe HA settings and the impact of operations on guests and HA resources. */
export const haImpactMessages = defineMessages('haImpact', {
  stateStarted: 'Keep running, and restart on another node if the node fails',
  stateStopped: 'Keep stopped, and relocate if the node fails',
  stateDisabled: 'Keep stopped, and do not relocate',
  stateIgnored: 'Bypass HA, and start or stop the guest directly',
  shutdownSingle: 'HA will shut down the guest. Its services will be unavailable until it is started again.',
  shutdownMultiple:
    'HA will shut down {count} of the guests. Their services will be unavailable until they are started again.',
  restartSingle:
    'The guest will be shut down, moved and restarted. Its services will be unavailable during the move.',
  restartMultiple:
    '{count} of the guests will be shut down, moved and restarted. Their services will be unavailable during the move.',
  backupDowntime: 'A backup in {mode} mode will interrupt the services of a running guest.',
  snapshotName: 'Snapshot: {name}',
  previewFailed: 'The effects on failover, backups and replication could not be predicted. {reason}',
  willBeManaged:
    'HA will manage {count:this guest|these guests}, and try to restart {count:it|them} on another node after a failure.',

  freezeButton: 'Freeze Guests',
  freezeDescription: 'Guests stay in their current state. Start and stop requests wait until HA is armed.',
  ignoreButton: 'Ignore Guests',
  ignoreDescription: 'Guests can be started, stopped and migrated as if they were not managed by HA.',
  noRunningHaGuests: 'No HA guests are running.',
  protectionLost: '{count} HA {count:guest|guests} will no longer be protected.',
  noFencing:
    'Until HA is armed again, a failed node will not be fenced and its guests will not be recovered.',

  predictionUnavailable: 'HA may move guests. To see which ones, upgrade the aggregator to 0.6.0 or later.',

  keepApart: 'Keep apart',
  keepApartDetail: 'Run each guest on a different node, so that one node failure does not affect them all.',
  keepTogether: 'Keep together',
  keepTogetherDetail: 'Run all guests on the same node and move them together.',
  preferNodes: 'Prefer nodes',
  preferNodesDetail: 'Run on the selected nodes if any of them are online. Otherwise, run on any node.',
  onlyNodes: 'Restrict to nodes',
  onlyNodesDetail: 'Never run on other nodes, even if all selected nodes are offline.',

  nothingToRecover: 'There is nothing to recover. The resource is no longer in the error state.',
  guestMissing:
    '{resource} is in the error state, but its guest was not found. If the guest was deleted, remove the resource from HA.',
  inError: '{guest} is in the HA error state.',
  inErrorOnNode: '{guest} on {node} is in the HA error state.',
  noFailedTask: 'No failed task was found. Check the node before you continue.',
  taskFailed: 'Task {task} failed: {status}.',
  taskFailedAt: 'Task {task} failed at {time}: {status}.',
  recoverySteps:
    'Fix the underlying problem first, or the error will recur. The {count:resource|resources} will be disabled to clear the error, then re-enabled.',
  recoveryShutdownSingle: 'The guest is running and will be shut down during recovery.',
  recoveryShutdownMultiple:
    '{count} of the guests {count:is|are} running and will be shut down during recovery.',

  largeBatch: 'You have selected {count} guests in total.',
  confirmQuestion: '{action} on {cluster}?',
  deleteSnapshotOf: 'Delete a snapshot of {subject}',
  backUp: 'Back up {subject}',
  growDiskOf: 'Resize a disk of {subject}',
  backupStorage: 'The backup will be written to {storage}. No older backup will be removed.',
  backupOfJob:
    "The job's hook script, excluded paths and bandwidth limit will not apply. Its next run will count this backup toward its retention, and may remove an older one sooner.",
  addToBackupJob: 'Add {subject} to a backup job',
  createBackupJobFor: 'Create a backup job for {subject}',
  thenAddedToHa: 'Once this has succeeded, the guest will be added to HA.',
  notAddedToHa: 'The guest will not be added to HA yet. {reason}',
  enableBackupJobOf: 'Enable the backup job of {subject}',
  protectBackupsOf: "Protect other guests' backups with the VMID of {subject}",
  replicate: 'Replicate {subject}',
  syncReplicaOf: 'Sync the replica of {subject}',
  scheduleReplicationOf: 'Change the replication schedule of {subject}',
  enableReplicationOf: 'Enable the replication of {subject}',
  disableReplicationOf: 'Disable the replication of {subject}',
  repairReplicationOf: 'Repair the replication of {subject}',
  removeReplicationOf: 'Remove the replication of {subject}',
  moveDiskOf: 'Move a disk of {subject}',
  diskTarget: '{disk} will be moved to {storage}.',
  revertChangesOf: 'Revert the pending changes of {subject}',
  addToHa: 'Add {subject} to HA',
  removeFromHa: 'Remove {subject} from HA',
  setStateOf: 'Set the requested state of {subject}',
  changeHaSettingsOf: 'Change the HA settings of {subject}',
  migrateWithHa: 'Migrate {subject} with HA',
  relocateWithHa: 'Relocate {subject} with HA',
  typeNodeName: 'Type {node} to continue.',
  nodeNameMismatch: 'The node name does not match.',
  typeClusterToContinue: '{cluster} is protected. Type {cluster} to continue.',
  containerRebootTimeout: 'If a container does not shut down within 60s, Proxmox will force it to stop.',
  keepStoppedSingle: 'HA will keep the guest stopped. Its requested state will change to "stopped".',
  keepStoppedMultiple:
    'HA will keep {count} of the guests stopped. Their requested state will change to "stopped".',
  haShutdownTimeout: 'If a guest does not shut down within 3 minutes, HA will power it off.',
});
