import {
  defineFindings,
  informs,
  later,
  losesData,
  outage,
  unchecked,
  uncheckedDetail,
  weakens,
} from '../../../../contract/operate/findingCatalog.ts';

/** What a change does to failover, backups, replication, HA rules and addresses. */
export const consequenceMessages = defineFindings('consequence', {
  clusterUnreadable: unchecked(
    'Failover and backups',
    'Not checked',
    'The effects on failover, backups and replication could not be predicted. {reason}',
  ),
  configUnreadable: unchecked(
    'Failover and backups',
    'Not checked',
    'The effects on {guest} could not be predicted, because its configuration could not be read.',
  ),

  usesFailoverCapacity: weakens(
    'Failover',
    '{node} will lack {size} if {failedNode} fails',
    'This change uses up the capacity needed to tolerate a node failure. If {failedNode} fails, {node} will need {size} more memory to run its own guests and those that HA moves to it.',
  ),
  failoverShortfallIncreased: weakens(
    'Failover',
    '{node} will lack {size} if {failedNode} fails',
    'The cluster already lacks the capacity to tolerate a node failure, and this change increases the shortfall. If {failedNode} fails, {node} will need {size} more memory than it has.',
  ),
  cannotFailOver: weakens(
    'Failover',
    'No restart if {failed} fails',
    'HA will not be able to restart {guest} if {failed} fails. {reason}',
  ),
  mayNotFailOver: unchecked(
    'Failover',
    'Not checked',
    'Cannot determine whether HA will be able to restart {guest} if {failed} fails. {reason}',
  ),
  failoverCapacityUnknown: unchecked(
    'Failover capacity',
    'Not checked',
    'Cannot determine whether the cluster will still tolerate a node failure, because the load or the HA state was not fully reported.',
  ),

  leavesRule: '{guest} will also be removed from a rule. {effect}',
  rulesUnknown: unchecked(
    'HA rules',
    'Not checked',
    'Cannot determine which HA rules will lose a guest, because the rules could not be read.',
  ),

  losesLastJob: weakens(
    'Backups',
    'Will no longer be backed up',
    '{guest} will no longer be backed up. It will leave the backup {count:job|jobs} {jobs}, and no other job includes it.',
  ),
  mayLoseLastJob: weakens(
    'Backups',
    'May no longer be backed up',
    '{guest} will leave the backup {count:job|jobs} {jobs}. Without Pool.Audit, it is unknown whether another job includes it.',
  ),
  leavesJob: weakens(
    'Backups',
    'Leaves {jobs}, and stays in {remaining}',
    '{guest} will leave the backup {count:job|jobs} {jobs}. It will be backed up by {remaining}.',
  ),
  backupJobsUnknown: unchecked(
    'Backup jobs',
    'Not checked',
    'Cannot determine whether a guest will leave its backup job, because the jobs could not be read.',
  ),
  poolHidden: unchecked(
    'Backup jobs',
    'Not checked',
    'Cannot determine whether {guest} will leave the backup job of a pool, because the token lacks Pool.Audit.',
  ),
  diskOmitted: weakens(
    'Backups',
    'Will no longer include {disk}',
    'Backups of {guest} will no longer include {disk}.',
  ),
  newDiskOmitted: weakens(
    'Backups',
    'Will not include {disk}',
    'Backups of {guest} will not include the new disk {disk}.',
  ),

  replicationMoves: informs(
    'Replication',
    'From {node} to {target}',
    'Replication job {job} will copy {guest} from {node} to {target}.',
  ),
  replicationUnknown: unchecked(
    'Replication',
    'Not checked',
    'Cannot determine the effect on the replication of {guest}, because its jobs or storages could not be read.',
  ),
  diskNotReplicated: weakens(
    'Replication',
    'Omits {disk}, so no failover to {target}',
    'Replication job {job} will omit {disk}, so {guest} will not be able to start from its replica on {target}.',
  ),
  storageNotReplicable: weakens(
    'Replication',
    'Will fail with {disk} on {storage}',
    'Replication job {job} of {guest} will fail, because {disk} will be on {storage}, which does not support replication.',
  ),
  storageNotOnTarget: weakens(
    'Replication',
    'Will fail, because {target} lacks {storage}',
    'Replication job {job} of {guest} will fail, because {target} does not have the storage {storage}.',
  ),
  replicaIncomplete: later(
    'Replica',
    'Incomplete until the next sync',
    'The replica of {guest} on {target} will be incomplete until job {job} has copied {disk}.',
  ),

  replicaDiverges: weakens(
    'Replication',
    'Will fail, and a failover would start old data',
    'Replication job {job} will fail after the restore, and {target} keeps the old disks. After a node failure, HA would start the data from before the restore. Remove the job, wait until it is gone, and create it again.',
  ),
  replicaReplaced: weakens(
    'Failover',
    'None to {target} until a full sync',
    'The guest cannot start on {target} after the restore until replication job {job} has replaced its replica with a full sync.',
  ),
  replicaAfterRollback: later(
    'Replica',
    'Rolled back at the next sync',
    'The replica on {target} keeps the data from before the rollback until replication job {job} next runs. Keep the snapshot until then, because the job needs it.',
  ),
  migrationOverwrites: losesData(
    'Unreplicated data',
    'Newer data on {node} will be overwritten',
    'A failover has left data of {guest} on {node} that was never replicated. The migration will overwrite it, even if the job is disabled.',
  ),
  snapshotLost: outage(
    'Rollback',
    'Will fail, and break the replication',
    'This snapshot was taken after the last sync before {node} failed, so the current disks lack it. The rollback will fail, and will break the replication job.',
  ),
  snapshotMayBeLost: outage(
    'Rollback',
    'May fail, and break the replication',
    'This snapshot may not have been replicated before {node} failed. Check it with "zfs list -t snapshot". If it is missing, the rollback will fail, and will break the replication job.',
  ),

  replicationJobRemoved: informs(
    'Replica',
    'Stays on {target}',
    'Replication job {id} will be removed, but its replica will stay on {target}. To delete the replica too, remove the job first and wait until it is gone.',
  ),
  replicaDeleted: losesData(
    'Replica',
    'The replica on {target} will be deleted',
    'Replication job {id} will be removed, and its replica on {target} will be deleted: {volumes}.',
  ),
  backupJobRemoved: informs(
    'Backup job',
    '{id} will be removed',
    'Backup job {id} will have no guests left, so it will be removed.',
  ),
  removedFromBackupJob: informs(
    'Backup job',
    'Will leave {id}',
    'Backup job {id} will keep {remaining} of its {total} guests.',
  ),
  purgedJobsUnknown: uncheckedDetail(
    'Affected jobs',
    'Not checked',
    'Cannot determine which backup and replication jobs the deletion will change, because they could not be read.',
  ),

  addressInUse: outage(
    'Address conflict',
    '{guest} already uses {address}',
    '{guest} already uses {address}.',
  ),
  addressRepeated: outage(
    'Address conflict',
    '{guest} also gets {address}',
    '{guest} also gets {address} in this plan.',
  ),
  addressesUnchecked: uncheckedDetail(
    'Duplicate addresses',
    'Not checked for some guests',
    '{address} could not be compared with the addresses of {count} {count:guest|guests}.',
  ),
  addressesHidden: uncheckedDetail(
    'Duplicate addresses',
    'Not checked for hidden guests',
    '{address} was compared only with the guests that the API token can see.',
  ),
  addressInherited: outage(
    'Address conflict',
    'The clone will also use {address}',
    'The clone inherits the static address {address} from its source. Give it its own address.',
  ),
});
