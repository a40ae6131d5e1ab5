import { defineMessages } from '../../base/messageCatalog.ts';

/** Titles, descriptions and progress reports of the demo scenarios. */
export const scenarioMessages = defineMessages('scenario', {
  cephOsdFailureTitle: 'Ceph OSD Failure',
  cephOsdFailureDescription:
    'Stops the OSDs on one node at a time, two minutes apart, until I/O blocks. All nodes stay online, and Ceph recovers at the end.',
  osdsStopped: 'The OSDs on {node} have stopped. Ceph is degraded but is still serving I/O.',
  cephBlocked: 'The OSDs on {node} have stopped. Too few copies remain, so I/O is blocked.',
  cephRecovering: 'The OSDs are back up, and Ceph is recovering.',
  cephHealthy: 'Ceph is healthy again.',

  cephMonitorFailureTitle: 'Ceph Monitor Failure',
  cephMonitorFailureDescription:
    'Stops Ceph monitors until they lose quorum and Ceph stops responding. The Proxmox cluster keeps its quorum.',
  monitorsStopped: 'The monitors on {nodes} have stopped. The others still have a majority.',
  monitorQuorumLost: 'Another monitor has stopped. Ceph has lost quorum and is not responding.',

  groupMigrationTitle: 'Group Migration',
  groupMigrationDescription:
    'Simulates an HA group left over from an upgrade to Proxmox VE 9. The HA manager migrates it to a rule within a minute.',
  groupCreated: '{resources} are in the HA group "{group}", as they would be before an upgrade.',
  groupMigrated: 'The HA manager has migrated the group to the rule "ha-group-{group}".',
  migratedRuleRemoved: 'The rule has been removed.',

  nodeFailureTitle: 'Node Failure',
  nodeFailureDescription:
    'The busiest node other than the HA master loses power. It is fenced after one minute, its guests are recovered after two minutes, and it comes back after six minutes.',
  powerLost: '{node} has lost power.',
  fencing: "The HA manager is fencing {node} and waiting for the node's lock to expire.",
  recovered: 'The guests from {node} have been recovered on other nodes.',
  powerRestored: 'Power to {node} has been restored.',
  nodeReturned: '{node} is back online, and HA has moved guests back to their preferred node.',

  rollingRebootTitle: 'Rolling Reboot',
  rollingRebootDescription:
    'Puts each node into maintenance mode, reboots it once its HA guests have moved, and returns it to service.',
  rollingRebootCompleted: 'All nodes that could be drained have been rebooted.',
  draining: '{node} is in maintenance mode. HA is migrating its guests.',
  nodeSkipped: 'Skipping {node} because {count} HA {count:guest has|guests have} no eligible node.',
  rebooting: '{node} has been drained and is rebooting.',
  leavingMaintenance: '{node} is leaving maintenance mode.',

  ruleConflictTitle: 'Conflicting Rules',
  ruleConflictDescription:
    'Adds a keep-together rule for resources that another rule keeps apart. Proxmox ignores both until one is removed.',
  conflictAdded: 'A new rule keeps {resources} together, although "{rule}" keeps them apart.',
  conflictRemoved: 'The conflicting rule has been removed, and "{rule}" is active again.',

  partitionTitle: 'Network Partition',
  partitionDescription:
    'Isolates a minority of the nodes, including the HA master. They lose quorum and self-fence, and the majority takes over after two minutes.',
  isolated: 'The network link to {nodes} is down.',
  selfFencing: 'Nodes with HA resources are self-fencing because they have no quorum.',
  newMaster: '{node} is the new HA master.',
  newUnnamedMaster: 'Another node is the new HA master.',
  reconnected: 'The network has been restored.',
  settled: 'All nodes are online, and no HA actions are pending.',

  backupFailureTitle: 'Backup Failure',
  backupFailureDescription:
    'The backup job fails for two guests. A second run backs them up after four minutes.',
  backupFailed: 'The backup of {count} {count:guest|guests} on {node} has failed.',
  backupRetried: 'The backup job on {node} was rerun and completed without errors.',

  replicationFailureTitle: 'Replication Failure',
  replicationFailureDescription:
    'Replication fails for 12 minutes because the target storage is full. The alarm appears within five minutes, or after a refresh.',
  replicationFailing: 'The replication jobs are failing.',
  replicationRecovered: 'The replication jobs are succeeding again.',

  diskFailureTitle: 'Disk Failure',
  diskFailureDescription:
    'A disk in a ZFS mirror fails and is replaced after 12 minutes. The alarms appear within two minutes, or after a refresh.',
  diskFailed: 'A disk in {node} has failed, and its ZFS pool is degraded.',
  diskReplaced: 'The disk in {node} has been replaced.',

  outOfMemoryTitle: 'Out of Memory',
  outOfMemoryDescription:
    'The kernel kills the largest VM that HA does not manage. The alarm appears within two minutes, and quotes the journal. The VM is started after ten minutes.',
  killedForMemory: 'The kernel has killed {guest}, because its node was out of memory.',
  startedAgain: '{guest} is being started again.',

  alreadyRunning: "The scenario '{id}' is still running. Stop it first.",
  unknownScenario: "Unknown scenario '{id}'.",
  noSuitableCluster: "No simulated cluster is suitable for the scenario '{id}'.",
  unsuitableCluster: "The cluster '{cluster}' is not suitable for the scenario '{id}'.",
});
