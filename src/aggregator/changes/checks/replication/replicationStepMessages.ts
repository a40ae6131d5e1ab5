import {
  defineFindings,
  informs,
  losesData,
  outage,
  uncheckedDetail,
  weakens,
} from '../../../../contract/operate/findingCatalog.ts';

/** Refusals, previews and failures of the operations on replication jobs. */
export const replicationStepMessages = defineFindings('replicationStep', {
  noJobs: '{guest} has no replication job.',
  noJob: '{guest} has no replication job to {target}. Check the name of the node.',
  beingRemoved: 'Proxmox is removing job {job}. Try again in a minute.',
  jobExists: '{guest} already has job {job} to {target}. Enable, sync or repair that job instead.',
  jobDisabled: 'Job {job} is disabled. Enable it first.',
  syncRunning: 'Job {job} is running. Wait until it has finished.',
  noOtherNode: 'Replication needs a second node.',
  ownNode: '{guest} is on {target}. Choose another node.',
  targetUnknown: 'The cluster has no node {target}. Check its name.',
  targetOffline: '{target} is not online. Try again when it is back.',
  notReplicable:
    'Proxmox replicates only ZFS, but {disk} of {guest} is on {storage}. Move the disk to ZFS or shared storage, or turn off its replication.',
  nothingToReplicate: '{guest} has no disk on local ZFS that could be replicated.',
  storageMissing:
    '{target} has no active storage {storage}. Create the ZFS pool there, and add the node to the storage in Proxmox.',
  tooLittleSpace:
    'The replica needs {needed} on {storage}, but {target} has only {free} free. Free up space there first.',
  mayNotFit: outage(
    'Space',
    '{storage} on {target} may fill up and stop its guests',
    'The replica may need up to {needed} on {storage}, but {target} has only {free} free. A full pool stops its guests.',
  ),
  spaceUnknown: uncheckedDetail(
    'Free space',
    'Not checked on {target}',
    'The free space of {storage} on {target} was not checked.',
  ),
  volumesHidden:
    'The volumes of {guest} on {node} could not be listed. Check that its storages are active, and that the API token has VM.Config.Disk on the guest.',
  leftoverVolumes:
    '{target} already has {volumes}, which a new job would fail on or delete. If that data is not needed, remove it from the storage first.',
  mayBeNewer:
    'Job {job} has not synced since {guest} failed over or was restored, so {target} may hold its newest data.',
  mayBeOnly: '{node} has no readable copy of {volumes}, so {target} may hold the only one.',
  replicaUnlisted:
    'The replica could not be checked for data that the guest lacks. That needs {target} online, and VM.Config.Disk on the guest.',
  replicaInUse:
    '{guest} uses the replica on {target} as {key}. Remove that disk from its configuration first.',
  confirmOverwrite:
    'To keep any such data, disable the job and copy it. To overwrite it, use the button on the Backups tab of the guest, or set newer_data (--newer-data) to overwrite.',
  enableFirst:
    'A migration runs the disabled job. Copy that data first if you need it, and then enable the job.',
  awaitSync:
    'A migration runs the job, which overwrites that data. To keep it, disable the job now and copy it. Otherwise, try again after the next sync.',
  retryListing: 'Try again when {target} is online and lists its volumes.',
  haWillFailBack: 'HA will migrate {guest} back to {target}, unless its failback is off.',
  haMayMigrate: 'HA may migrate {guest} to {target}, unless you shut it down first.',
  requestRepair:
    'Any sync deletes it, so the job must be disabled until you have copied it. To delete it now, request Repair Replication, which needs an approval.',
  willOverwrite: losesData(
    'Replica',
    'Data that only the replica has will be overwritten',
    'The next sync will overwrite that data.',
  ),
  approvalRequired: 'Deleting that replica needs an approval request for this guest.',
  leftoversUnchecked:
    'The API token cannot list volumes. Check with "zfs list" that {target} has none of {guest}, because a new job can delete them.',
  replicaUnchecked:
    'The API token cannot list volumes. Check with "zfs list" that {target} does not have the only copy of a disk of {guest}, because it would be deleted.',
  willReplicate: informs(
    'Replica',
    'Up to {size} on {target}, at {schedule}',
    '{guest} will be copied to {target}, which needs up to {size} there. The job will then run on the schedule {schedule}.',
  ),
  diskSkipped: weakens(
    'Replication',
    'Omits {disk}, so no failover to {target}',
    '{disk} is excluded from replication or named after another VMID, so {guest} cannot start on {target} after a failure.',
  ),
  willSync: informs(
    'Sync',
    'To {target}, within a minute',
    'Job {job} will copy the changes of {guest} to {target} within a minute.',
  ),
  willReschedule: informs(
    'Schedule',
    '{before} → {schedule}',
    'The schedule of job {job} will change from {before} to {schedule}.',
  ),
  willEnable: informs(
    'Replication',
    'Resumes to {target}',
    'Job {job} will update the replica of {guest} on {target} again.',
  ),
  willDisable: weakens(
    'Replication',
    'Stops, so a failover loses later changes',
    'The replica of {guest} on {target} will stay, but will no longer be updated. A failover would lose all later changes.',
  ),
  willRemove: losesData(
    'Replica',
    'The replica on {target} will be deleted',
    'Job {job} and the replica of {guest} on {target} will be deleted.',
  ),
  willRepair: losesData(
    'Replica',
    'The replica on {target} will be deleted and copied again',
    'Job {job} and the replica on {target} will be deleted and created again. {guest} cannot fail over to {target} until the full sync has finished.',
  ),
  syncFailed: 'The sync of job {job} failed with "{error}". Fix the cause. Proxmox will retry it.',
  notStarted:
    'Proxmox has not run job {job} for five minutes. Run "systemctl status pvescheduler" on {node}.',
  jobChanged:
    'The guest has no enabled job to {target}, so the sync cannot finish. Check the replication of the guest.',
  jobRemains: 'The job exists, but its replica is incomplete.',
  removalFailed: 'The removal of job {job} failed with "{error}". Proxmox will retry it every minute.',
  removalPending: 'The job is still marked for removal.',
  notMarked: 'Job {job} is not marked for removal. Try again.',
  notRecreated:
    'The job and its replica were removed, but the job was not created again. {reason} Replicate the guest to {target}.',
  jobRemoved: 'The job was removed.',
  removedUnchecked: 'The job was removed, but {target} could not be checked for leftover volumes.',
  recreatedButFailing: 'The job was created again, but it still cannot sync. Another repair will not help.',
  volumesKept:
    'Proxmox has kept {volumes} on {target}, because it deletes only volumes with a snapshot of the job. If that data is not needed, delete it with Free Space on that storage, or with "pvesm free".',
  repairInterrupted: 'The repair was interrupted.',
  repairInterruptedSynced: 'The repair was interrupted, but the last sync to {target} has succeeded.',
  repairUnreadable: 'The old job was removed, but the new job to {target} could not be checked: {error}',
  fullSyncRunning: 'Copying all data to {target}…',
  repairUnfinished: 'The repair was interrupted, and the job to {target} has not completed a sync.',
  targetChoice: '{free} free',
  jobChoice: 'Job {job}',
});
