import { defineMessages } from '../../base/messageCatalog.ts';

/** Outcomes, caveats and timeline entries of the node failure prediction (What If). */
export const predictionMessages = defineMessages('haPrediction', {
  stateMissing: 'Its state was not reported.',
  nodeMissing: 'Proxmox did not report which node it is on.',
  requestStateMissing: 'Its requested state was not reported.',
  failbackMissing: 'Its failback setting was not reported.',
  rulesNotLoaded: 'HA rules or groups have not been loaded.',
  ruleNotSupported: 'A rule or group that applies to it could not be interpreted.',

  errorNotRecovered: 'It is in the error state and will not be recovered.',
  frozenNotRecovered: 'It is frozen and will not be recovered.',
  disarmedNotRecovered: 'HA is disarmed and will not recover it.',
  noQuorumNotRecovered: 'HA cannot recover it without quorum.',
  selfFencedNotRecovered: 'Its node will self-fence, and HA cannot recover it without quorum.',
  selfFencingUnknown: 'Cannot determine whether {node} will self-fence.',
  alreadyInRecovery: 'It is already waiting to be recovered on another node.',
  stoppedNotReassigned: 'It is stopped and will not be moved to another node.',
  reassignedStopped: 'Its requested state is not "started", so it will stay stopped on the new node.',
  notMovedInState: 'HA does not move resources in the "{state}" state.',
  leavesMaintenanceNode: 'Its node is in maintenance.',
  rulesPreferTarget: 'Its rules will favor the target node.',

  moveBlocked: 'HA will select {node}, but the guest cannot migrate there. {reason}',
  moveUncertain: 'HA will select {node}, but the migration may fail. {reason}',
  startBlocked: 'HA will select {node}, but the guest cannot start there. {reason}',
  startUncertain: 'HA will select {node}, but the guest might not start there. {reason}',
  firstStartFails: 'HA will try {node} first, where the start fails. {reason}',
  relocationLimitMissing: 'Its relocation limit was not reported.',

  noAvailableNode: 'No nodes are available to HA.',
  ruleForbids: 'Rule {rule} excludes {nodes}.',
  ruleAllowsOnly: 'Rule {rule} allows only {nodes}.',
  groupAllowsOnly: 'Group {group} allows only {nodes}.',
  noEligibleNode: 'No node satisfies its rules.',
  separatedOnAllNodes:
    'Rule {rule} keeps it apart from other resources, and every eligible node already hosts one of them.',
  togetherRuleViolated: 'Rule {rule} will be violated: {sids} will not be on the same node.',
  apartRuleViolated: 'Rule {rule} will be violated: {sids} will not all be on separate nodes.',
  strictRuleViolated: 'Rule {rule} will be violated: a resource will be on a node that is not allowed.',

  networkSplit: 'The network is partitioned. This prediction is for the partition that has quorum.',
  nodesMaySelfFence: 'Cannot determine whether {nodes} would self-fence after losing quorum.',
  endlessMoves: 'The rules cause endless migrations, so the final placement is unknown.',
  movesMayOverlap:
    'Migrations triggered by rules may still be running during recovery, which can change the placement.',
  staggeredFencing:
    'Nodes that fail together are fenced a few seconds apart, which can change the placement.',
  configsNotLoaded:
    'Cannot determine whether {count} HA {count:resource|resources} can run on another node, because {count:its configuration has|their configurations have} not been loaded.',
  startsUncertain: '{count} HA {count:resource|resources} might not run on the node that HA selects.',
  changeEffectUnknown: 'The resulting migrations cannot be predicted because some data has not been loaded.',
  changeCausesEndlessMoves: 'The rules would cause endless migrations.',
});

/** Texts on how a storage outage affects guests. Unlike `cephMessages`, they are not loaded at activation. */
export const storageOutageMessages = defineMessages('storageOutage', {
  storageBlocks: 'It cannot start because I/O on storage {storage} will block. {reason}',
  storageUncertain: 'Cannot determine whether storage {storage} will accept I/O. {reason}',
  guestsFreeze: '{count} running {count:guest|guests} will freeze: {guests}.',
  serverDown: 'It cannot start because {server}, which serves storage {storage}, will be down.',
  serverRestarts:
    'It can start only after {server}, which serves storage {storage}, has restarted. HA does not wait for that.',
  guestsFreezeUntilRestart:
    '{count} running {count:guest|guests} will freeze until HA has restarted the server of {count:its|their} storage: {guests}.',
  guestsProbablyFreeze: '{count} running {count:guest|guests} will probably freeze: {guests}.',
  guestFreezeUnknown:
    'Cannot determine whether {count} running {count:guest|guests} will freeze, because {count:its configuration has|their configurations have} not been loaded.',
  hasErrors: 'Ceph is reporting errors. Fix them before you stop the Ceph daemons on {node}.',
});
