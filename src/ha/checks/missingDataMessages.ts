import { defineMessages } from '../../base/messageCatalog.ts';

/** Reasons why an HA check or a prediction is incomplete: data that is missing, stale or not understood. */
export const missingDataMessages = defineMessages('haMissingData', {
  nodeNotFound: 'Node {node} was not found in the cluster.',
  onlineStateMissing: 'Proxmox did not report whether some nodes are online.',
  nodeHaStateMissing:
    'The HA state of some nodes was not reported, so a node in maintenance may appear available.',
  bestNodeNotChecked: 'The HA state of some nodes was not reported, so preferred nodes were not checked.',
  nodeHaStateUnrecognized: 'The HA state of {nodes} was not recognized.',
  votesIncomplete: 'Some votes were not reported, so the effect on quorum is unknown.',
  expectedVotesMissing: 'The number of expected votes was not reported.',
  quorumDeviceMissing: 'The quorum device status was not reported.',

  armStateMissing: 'The cluster did not report whether HA is armed.',
  armStateMissingForRecovery:
    'The cluster did not report whether HA is armed. If it is disarmed, guests will not be recovered.',
  disarmTimeMissing: 'HA is disarmed, but the cluster did not report when it was disarmed.',
  disarmedBeforeMonitoring:
    'Cannot determine how long HA has been disarmed because it was disarmed before monitoring started.',
  resourcesIgnoredWhileDisarmed:
    'HA is disarmed and ignores its resources, so their placement was not checked.',
  masterMissing:
    'The HA master was not reported. If the master fails, recovery will take about a minute longer.',
  masterUnresponsive:
    'The HA manager is not responding. No guests will be recovered until another node takes over.',
  lrmUnresponsive:
    'Resources placed on {nodes} might not start because the local resource manager is not responding.',

  resourceStateOrNodeMissing: 'The state or node of {count} HA {count:resource|resources} was not reported.',
  resourceStateMissing: 'The state of {count} HA {count:resource|resources} was not reported.',
  requestStateMissing: 'The requested state of {count} HA {count:resource|resources} was not reported.',
  resourcesOnUnknownNodes:
    '{count} HA {count:resource is|resources are} assigned to nodes outside this cluster: {nodes}.',
  haMembershipMissing: 'Cannot determine whether some guests are managed by HA.',
  runningHaMembershipMissing:
    'Cannot determine whether {count} running {count:guest is|guests are} managed by HA.',

  ruleConflictsMissing: 'Rule conflicts were not reported, so the result may include rules that HA ignores.',
  ruleListsUnknownGuest: 'Rule {rule} lists {sid}, which is not in this cluster.',
  ruleListsUnknownNode: '{rule} lists node {node}, which is not in this cluster.',
  avoidanceUnsupported: 'Rule {rule} lists nodes to avoid. Its exact effect cannot be predicted.',
  groupNodesMissing: 'The nodes of group {group} were not reported.',
  groupRestrictedMissing: 'The "restricted" setting of group {group} was not reported.',
  ruleResourcesMissing: 'The resources of rule {rule} were not reported.',
  ruleNodesMissing: 'The nodes of rule {rule} were not reported.',
  ruleDisabledMissing: 'Proxmox did not report whether rule {rule} is enabled.',
  ruleTypeUnsupported: 'Rule {rule} has an unsupported type.',
  ruleStrictMissing: 'The "strict" setting of rule {rule} was not reported.',
  invalidPriority: '{rule} has an invalid priority for node {node}.',

  schedulerMissing:
    'The HA scheduler mode was not reported, so nodes are compared by their number of HA resources.',
  dynamicLoadApproximated:
    'HA compares nodes by their load at the time of the move. This prediction uses an approximation of the current load.',
  nodeSizeMissingStatic:
    'The CPU and memory capacity of {nodes} was not reported, so nodes are compared by their number of HA resources.',
  nodeSizeMissingDynamic:
    "The CPU and memory capacity of {nodes} was not reported, so HA's default capacity is assumed.",
  resourceSizeMissing:
    'HA may choose other nodes than predicted, because the size of {count} HA {count:resource|resources} was not reported.',
  coreLimitUnknown:
    'HA may choose other nodes than predicted, because the CPU limit of {count} {count:container|containers} could not be determined.',
});
