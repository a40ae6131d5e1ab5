import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts that explain why an HA resource is on its node. */
export const explanationMessages = defineMessages('haExplanation', {
  notManaged: '{guest} is not listed as an HA resource.',
  ignored: '{guest} was placed manually. HA is configured to ignore it.',
  rulesNotLoaded:
    'The placement of {guest} cannot be explained because HA rules or groups have not been loaded.',
  ruleNotSupported:
    'The placement of {guest} cannot be explained because a rule or group could not be interpreted.',
  stateMissing: 'The placement of {guest} cannot be explained because its state or node was not reported.',
  requestStateMissing: 'The requested state of {guest} was not reported.',
  bestNodeUnknown: 'Cannot determine which of {nodes} HA would select.',
  basedOnPartialData: 'Based on incomplete data: {explanation}',

  migrating: '{guest} is being migrated from {node} to {target}.',
  migratingToUnknownNode: '{guest} is being migrated from {node} to another node.',
  inError: '{guest} is in the error state on {node}.',
  inErrorOutlook: 'HA will not manage it until it is disabled and started again.',
  frozen: '{guest} is frozen on {node}, so HA will not move it.',
  frozenOutlook: 'HA will resume managing it when the node is back or HA is armed.',
  stopped: '{guest} was stopped on {node} and has remained there.',
  disabledOutlook: 'HA does not move disabled resources, even if their node fails.',
  startingOutlook: 'HA is about to start it. Its rules will then determine whether it stays on this node.',
  stoppedOutlook: 'HA moves a stopped resource only if its node fails.',
  awaitingFence: '{node} is offline. {guest} is waiting for the node to be fenced.',
  notRequestedToRun: 'The requested state of {guest} is "{state}", so HA will not move it.',
  noEligibleNode: '{guest} has no eligible node. {reason}',
  retryOutlook: 'HA retries about every 10s.',
  recovering: '{node} failed, and HA is recovering {guest}.',

  inMaintenanceStuck:
    '{guest} is still on {node}, which is in maintenance, because no other node is eligible. {reason}',
  inMaintenance: '{guest} is still on {node}, which is in maintenance.',
  nodeUnavailable: '{guest} was on {node} when that node became unavailable.',
  alreadyRunning:
    '{guest} stays on {node} because it is already running there. {candidates} are equally eligible, and HA does not move a resource just to balance load.',
  onlyAvailableNode: '{guest} is on {node} because no other node is available.',
  keptTogether: '{guest} is on {node} because it must run on the same node as {others}.',
  onlyAllowedNode: '{guest} is on {node}. {rule} does not allow any other available node.',
  preferredNode: '{guest} is on {node}. {rule} prefers this node.',
  negativeAffinityConflict:
    '{guest} is on {node} because it must be kept apart from resources on the other nodes.',
  violatesRulesStuck: 'Running {guest} on {node} violates its rules, but no other node is eligible. {reason}',
  nodeNotAllowed: '{guest} is on {node}. {rule} does not allow this node.',
  violatesSeparation:
    '{guest} is on {node}, although a rule requires it to be kept apart from another resource on that node.',
  failbackDisabled: '{guest} stays on {node} because failback is disabled. Its rules prefer {candidates}.',
  betterNodeExists: '{guest} is on {node}, although its rules prefer {candidates}.',
  unnamedRule: 'Its rule',

  quorumUnknownOutlook: "The quorum state is unknown, so HA's next action cannot be predicted.",
  disarmedOutlook: 'HA is disarmed and will not move resources until it is armed again.',
  movesSoon: 'HA will move it to {node} in about 10s.',
  movesSoonToCandidate: 'HA will move it to one of {nodes} in about 10s.',
  moveMayFail: 'The migration may fail. {reason}',
  movesAfterMaintenance: 'It will move to {node} when that node leaves maintenance.',
  movesWhenOnline: 'It will move to {node} when that node is back online.',
  movesOnlyManually:
    'It will move only if it is migrated manually, or if its node fails or enters maintenance.',

  onlineStateMissing: 'Proxmox did not report whether this node is online.',
  nodeOffForMaintenance: 'This node is powered off for maintenance.',
  nodeOffline: 'This node is offline.',
  nodeInMaintenance: 'This node is in maintenance.',
  nodeInHaState: 'HA does not use nodes in the "{state}" state.',
  excludedByRules: "The resource's rules do not allow this node.",
  excludedBySeparation:
    '{others} {count:is|are} on this node. {rule} requires the resources to be on separate nodes.',
  otherNodesPreferred: '{rule} prefers {nodes}.',
  lowerPriority: '{rule} gives this node a lower priority ({priority}) than {nodes}.',
  colocatedElsewhere: 'The resource must stay with {others} on {node}.',
  eligible: 'This node is eligible.',

  ruleAllowsOnly: '{rule} allows only {nodes}.',
  rulePrefers: '{rule} prefers {nodes}.',
  ruleForbids: '{rule} excludes {nodes}.',
  ruleAvoids: '{rule} avoids {nodes}.',
  ruleInherited: 'This rule applies because {guest} must run on the same node as {others}.',
  ruleKeepsApart: '{rule} keeps {guest} apart from {others}.',
  ruleKeepsTogether: '{rule} keeps {guest} together with {others}.',
  ruleDisabled: 'This rule is disabled.',
  ruleRejected: 'HA ignores this rule: {errors}',
  ruleInfeasible: 'HA ignores this rule because it conflicts with another rule or cannot be satisfied.',
  ruleStrictnessMissing: '{rule} lists {nodes}. Proxmox did not report whether it is strict.',
  nodeWithPriority: '{node} (priority {priority})',
  nodeWithInvalidPriority: '{node} (invalid priority)',
  noNodes: 'no nodes',
});
