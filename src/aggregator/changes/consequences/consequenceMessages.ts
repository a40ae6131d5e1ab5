import { defineMessages } from '../../../base/messageCatalog.ts';

/** What a change does to failover, backups, replication, HA rules and addresses. */
export const consequenceMessages = defineMessages('consequence', {
  clusterUnreadable: 'The effects on failover, backups and replication could not be predicted. {reason}',
  configUnreadable:
    'The effects on {guest} could not be predicted, because its configuration could not be read.',

  usesFailoverCapacity:
    'This change uses up the capacity needed to tolerate a node failure. If {failedNode} fails, {node} will need {size} more memory to run its own guests and those that HA moves to it.',
  failoverShortfallIncreased:
    'The cluster already lacks the capacity to tolerate a node failure, and this change increases the shortfall. If {failedNode} fails, {node} will need {size} more memory than it has.',
  cannotFailOver: 'HA will not be able to restart {guest} if {failed} fails. {reason}',
  mayNotFailOver: 'Cannot determine whether HA will be able to restart {guest} if {failed} fails. {reason}',
  failoverCapacityUnknown:
    'Cannot determine whether the cluster will still tolerate a node failure, because the load or the HA state was not fully reported.',

  leavesRule: '{guest} will also be removed from a rule. {effect}',
  rulesUnknown: 'Cannot determine which HA rules will lose a guest, because the rules could not be read.',

  losesLastJob:
    '{guest} will no longer be backed up. It will leave the backup {count:job|jobs} {jobs}, and no other job includes it.',
  mayLoseLastJob:
    '{guest} will leave the backup {count:job|jobs} {jobs}. Without Pool.Audit, it is unknown whether another job includes it.',
  leavesJob: '{guest} will leave the backup {count:job|jobs} {jobs}. It will be backed up by {remaining}.',
  backupJobsUnknown:
    'Cannot determine whether a guest will leave its backup job, because the jobs could not be read.',
  poolHidden:
    'Cannot determine whether {guest} will leave the backup job of a pool, because the token lacks Pool.Audit.',
  diskOmitted: 'Backups of {guest} will no longer include {disk}.',
  newDiskOmitted: 'Backups of {guest} will not include the new disk {disk}.',

  replicationMoves: 'Replication job {job} will copy {guest} from {node} to {target}.',
  replicationUnknown:
    'Cannot determine the effect on the replication of {guest}, because its jobs or storages could not be read.',
  diskNotReplicated:
    'Replication job {job} will omit {disk}, so {guest} will not be able to start from its replica on {target}.',
  storageNotReplicable:
    'Replication job {job} of {guest} will fail, because {disk} will be on {storage}, which does not support replication.',
  storageNotOnTarget:
    'Replication job {job} of {guest} will fail, because {target} does not have the storage {storage}.',
  replicaIncomplete:
    'The replica of {guest} on {target} will be incomplete until job {job} has copied {disk}.',

  replicaDiverges:
    'Replication job {job} will fail after the restore, and {target} keeps the old disks. After a node failure, HA would start the data from before the restore. Remove the job, wait until it is gone, and create it again.',
  replicaReplaced:
    'The guest cannot start on {target} after the restore until replication job {job} has replaced its replica with a full sync.',
  replicaAfterRollback:
    'The replica on {target} keeps the data from before the rollback until replication job {job} next runs. Keep the snapshot until then, because the job needs it.',
  migrationOverwrites:
    'A failover has left data of {guest} on {node} that was never replicated. The migration will overwrite it, even if the job is disabled.',
  snapshotLost:
    'This snapshot was taken after the last sync before {node} failed, so the current disks lack it. The rollback will fail, and will break the replication job.',
  snapshotMayBeLost:
    'This snapshot may not have been replicated before {node} failed. Check it with "zfs list -t snapshot". If it is missing, the rollback will fail, and will break the replication job.',

  replicationJobRemoved:
    'Replication job {id} will be removed, but its replica will stay on {target}. To delete the replica too, remove the job first and wait until it is gone.',
  replicaDeleted:
    'Replication job {id} will be removed, and its replica on {target} will be deleted: {volumes}.',
  backupJobRemoved: 'Backup job {id} will have no guests left, so it will be removed.',
  removedFromBackupJob: 'Backup job {id} will keep {remaining} of its {total} guests.',
  purgedJobsUnknown:
    'Cannot determine which backup and replication jobs the deletion will change, because they could not be read.',

  addressInUse: '{guest} already uses {address}.',
  addressRepeated: '{guest} also gets {address} in this plan.',
  addressesUnchecked: '{address} could not be compared with the addresses of {count} {count:guest|guests}.',
  addressesHidden: '{address} was compared only with the guests that the API token can see.',
  addressInherited:
    'The clone inherits the static address {address} from its source. Give it its own address.',
});
