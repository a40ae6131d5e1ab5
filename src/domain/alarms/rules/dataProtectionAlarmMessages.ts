import { defineMessages } from '../../../base/messageCatalog.ts';

/** Alarms about backups, replication and certificates. A condition in lowercase follows its subject. */
export const dataProtectionAlarmMessages = defineMessages('dataProtectionAlarm', {
  backupOnNode: 'Backup on {node}',
  backupOfGuest: 'Backup of {guest}',
  failed: 'failed',
  completedWithWarnings: 'completed with warnings',
  notBackedUp: '{count} {count:guest|guests} not backed up',
  maxNotBackedUp: 'up to {count} {count:guest|guests} not backed up',
  backupEnded: 'The backup ended at {time} with status "{status}".',
  backupCompleted: 'No guest backups failed.',
  backupWarning: 'The log contains the warning "{warning}".',
  thawFailed: 'may have left a VM frozen',
  thawExplanation:
    'A guest agent did not confirm that it thawed the file systems, so the VM may be unable to write.',
  thawNextStep:
    'Run "qm guest cmd <vmid> fsfreeze-status" on the node. If the VM is frozen, run "qm guest cmd <vmid> fsfreeze-thaw" or restart it. The alarm ends when you restart the VM through Proxmox, or when a later backup thaws it.',
  backupWarningNextStep: 'Check the warnings in the task log.',
  someGuestsNotBackedUp: 'Some guests on that node might not have been backed up.',
  unlistedGuest: 'The guest was not found in the cluster.',
  guestsPossiblyNotBackedUp: '{count} {count:guest|guests} might not have been backed up.',
  guestsNotBackedUp: '{count} {count:guest was|guests were} not backed up.',
  guestsNotBackedUpToStorage: '{count} {count:guest was|guests were} not backed up to {storage}.',
  pruneFailed: 'did not remove old backups',
  pruneFailedExplanation:
    'The new backups were stored, but old backups were not removed, so the storage will fill up.',
  pruneNextStep:
    "Check the task log. Allow the storage's user to prune backups, or select Keep all backups in the job and the storage, and let the backup server prune them.",
  hookFailed: 'failed in its hook script',
  hookExplanation:
    'The hook script is not known to have succeeded in this job since, so its work, such as an off-site copy, may be missing. That does not affect the stored backups.',
  hookNextStep:
    'Read the error in the task log, and correct or install the script. Then run each job that uses it in Proxmox as root, or wait for their next runs.',
  quotedNextStep: 'Fix the cause of this error, then run the backup again.',
  backupNextStep: 'Check the task log, then run the backup again.',

  replication: 'Replication to {node}',
  notReplicated: '{count} {count:guest|guests} not replicated',
  neverReplicated: 'At least one guest has never been replicated.',
  oldestReplica: 'The oldest replica is {age} old.',
  replicationRisk: "If a guest's node fails, data written since the last sync will be lost.",
  noReplicaRisk: 'A guest cannot start on this node until its first sync has completed.',
  replicationStale: 'stale',
  syncOverdue: 'A scheduled sync is overdue, but no error was reported.',
  schedulerNextStep:
    'Run "pvesr status" and "systemctl status pvescheduler" on the nodes that host these guests.',
  replicationStalled: 'stalled',
  syncRunningSince:
    'A replication job has been running since {time} and is blocking the other jobs on its node.',
  replicationStalledNextStep:
    'Check the job log, the connection between the nodes, and "zpool status" on both nodes.',
  replicationNotScheduled: 'has no sync scheduled',
  noNextSync:
    "Proxmox has not scheduled another sync. The job's schedule either could not be parsed or has no future runs.",
  noNextSyncNextStep: 'Check the schedule in Proxmox (Datacenter > Replication).',
  replicationDisabled: 'disabled',
  disabledRisk:
    "If a guest's node fails, HA may restart it from the outdated replica, and all data written since the last sync will be lost.",
  replicationDisabledNextStep: 'Re-enable the job, or remove the job and its replica.',
  replicationIncomplete: 'has never completed',
  firstSyncRunning: 'The first sync is running.',
  firstSyncNextStep: 'Wait for the first sync to complete before you rely on this replica.',
  replicationError: '{count:Job|Jobs} {jobs} failed with "{error}".',
  otherReplicationErrors: 'The Storage tab shows why {jobs} also failed.',
  outdatedReplica:
    "The target of {count:job|jobs} {jobs} still has old disks, such as those from before a restore or a failover. If the guest's node fails, HA may start the guest from that old data.",
  divergedByFailover:
    "The target of {count:job|jobs} {jobs} holds data that the guest has lacked since a failover. If the guest's node fails, HA may start the guest there without the changes since that failover.",
  recreateJobs:
    'Remove {count:job|jobs} {jobs}, which deletes the replica, and create {count:it|them} again once the removal has finished. If the error remains, delete the named volumes on the target.',
  saveNewerDataFirst:
    'First copy the data that a failover has left on the target of {jobs}. A sync or the removal of a job destroys it.',
  noLongerReplicated: 'no longer replicated',
  replicationRemoved:
    'The last replication job of {count} HA {count:guest|guests} with local disks was removed. After a node failure, HA will be unable to start {count:it|them}, or will use an outdated replica if one was kept.',
  replicationRemovedNextStep:
    'Add a replication job (Datacenter > Replication), move the disks to shared storage, or remove the guest from HA.',
  replicationNextStep: 'Fix the cause. Proxmox will retry automatically.',

  certificate: 'Certificate for {node}',
  certificateUnnamed: 'Node certificate',
  certificateExpired: 'expired {age} ago',
  certificateExpires: 'expires in {duration}',
  certificateRejected: 'rejected by clients',
  certificateExpiredExplanation:
    'Guests keep running, but browsers and API clients that verify the certificate cannot connect to this node.',
  certificateExpiresExplanation:
    'Guests will keep running, but browsers and API clients that verify the certificate will be unable to connect to this node.',
  customCertificateNextStep:
    'If the node uses ACME, run "pvenode acme cert renew" on it, which shows why the automatic renewal fails. Otherwise, upload a new certificate under System > Certificates.',
  certificateNextStep:
    'Run "pvecm updatecerts --force" on the node, and restart pveproxy. Renew an ACME or uploaded certificate under System > Certificates instead.',
});
