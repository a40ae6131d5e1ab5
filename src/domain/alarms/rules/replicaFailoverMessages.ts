import { defineMessages } from '../../../base/messageCatalog.ts';

/** What a failover does to the data on local disks. A condition in lowercase follows its subject. */
export const replicaFailoverMessages = defineMessages('replicaFailover', {
  failedOver: 'failed over to {count:an older replica|older replicas}',
  newerDataOn: 'newer data on {node}',
  lostData: 'lost data in a failover',
  willUseReplica: '{names} will start from the replica of {time}, without later changes.',
  willUseReplicaOrLater:
    '{names} will start from the replica of {time}, or from a later sync if one completed before the failure.',
  usesReplica: '{names} failed over to the replica of {time}.',
  usesReplicaOrLater:
    '{names} failed over to the replica of {time}, or to a later sync if one completed before the failure.',
  usesUnknownReplica: '{names} failed over to a replica of unknown age.',
  moreReplicas: '{count} more {count:guest has a newer replica|guests have newer replicas}.',
  disableBeforeReturn:
    'Newer data is only on the failed node. To keep it, disable the replication jobs and HA failback before that node returns.',
  newerData: 'Data written between that sync and the failure is only on {node}.',
  overwrittenOnReturn: 'Replication will overwrite it as soon as {node} returns.',
  overwrittenSoon: 'The next sync will overwrite it, and can start at any minute.',
  kept: 'No enabled replication job will overwrite it, but these guests have no current replica there.',
  disableJobs:
    'To keep the newer data, disable {count:job|jobs} {jobs} now, in Proxbox or in Proxmox (Datacenter > Replication).',
  avoidMigration:
    'Turn off HA failback, and do not migrate these guests to {node}, because a migration runs even a disabled job. Do not remove the jobs, which deletes the data.',
  copyData:
    'On {node}, copy the volumes to new names that start with "rescue-". Use "zfs snapshot", "zfs send" and "zfs receive", without starting the guests there. Then enable the jobs again.',
  overwritten: 'Replication has since overwritten the newer data on {node}, which failed by {time}.',
  checkData:
    'Check what the applications are missing from that period. Snapshots from that period are still listed, but cannot be rolled back to.',
  stranded:
    'The disk {volume} of {name} is on {count:node|one of the nodes} {nodes}. Only the configuration was moved to {node}.',
  strandedNextStep:
    'Do not reinstall {nodes}. Once the node with the disk is online, take the stopped guest out of HA. Then move its configuration file to that node in /etc/pve/nodes, and add it to HA again. If the disk is lost, restore a backup to a new VMID.',
});
