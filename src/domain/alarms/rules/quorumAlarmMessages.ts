import { defineMessages } from '../../../base/messageCatalog.ts';

/** Alarms about quorum, network partitions and missing votes. */
export const quorumAlarmMessages = defineMessages('quorumAlarm', {
  noQuorum: 'No quorum',
  noQuorumWithVotes: 'No quorum ({votes})',
  noQuorumWithVotesAndAge: 'No quorum for {age} ({votes})',
  readOnly: 'cluster is read-only',
  guestsAtRiskAndDown: '{atRisk} ({count} down)',
  noQuorumExplanation: '{node} has no quorum, so no changes can be made and no guests can be started.',
  noQuorumUnnamedExplanation:
    'The connected node has no quorum, so no changes can be made and no guests can be started.',
  unreachableNodes: '{count:Node|Nodes} {nodes} {count:is|are} unreachable.',
  cephBlocked: 'Ceph I/O is blocked.',
  restoreNodes: 'Restore power or network connectivity to {nodes}.',
  forceQuorum:
    'Only if you have confirmed that it is powered off and will stay off, run "pvecm expected 1" on the remaining node.',
  awaitNodes: '{nodes} {count:was|were} shut down cleanly. Wait for the reboot, or power {count:it|them} on.',
  unreachableGuests: '{count} {count:guest|guests} may be down because {nodes} cannot be reached.',
  othersMayHaveQuorum: 'If the network is partitioned, {nodes} may still have quorum.',
  mayBeRecovered: 'In that case, the HA guests may already be running there.',
  checkOthersFirst:
    'Check power and network connectivity on {nodes}. Do not force quorum or move guests unless {count:that node is|those nodes are} powered off.',
  nodesRespond: '{nodes} {count:is|are} running too, so the fault is in Corosync or its network.',
  checkCorosync:
    'Check that Corosync is running on {nodes}, and check its network. Do not force quorum or move guests, because a guest could then run on two nodes.',
  checkPower: 'Also check power and network connectivity on {nodes}.',
  corosyncStopped: 'Corosync is not running on {node}.',
  startCorosync:
    'Run "systemctl status corosync" on {node}, and start the service. Do not force quorum or move guests, because they may be running on other nodes.',
  selfFencing: 'Nodes with HA guests self-fence after about 60s without quorum.',
  watchdogReset: 'After about 60s, the watchdog will reset {nodes}, stopping {count} {count:guest|guests}.',
  watchdogOverdue: 'The watchdog has probably reset {nodes} by now.',
  restartedWithoutQuorum: '{nodes} restarted and still {count:has|have} no quorum.',
  guestsDownAfterRestart: '{count} {count:guest|guests} stopped when {nodes} restarted.',
  certificateRejected:
    '{nodes} could not be queried because of a certificate error and may still have quorum.',
  certificateRejectedNextStep:
    'Review the certificate of {nodes} first. The rest of the cluster may still be running.',
  tokenRejected: '{nodes} rejected the token and may still have quorum.',
  tokenRejectedNextStep:
    'Enter a valid token for {nodes} first. The rest of the cluster may still be running.',

  partitioned: 'Cluster partitioned',
  guestsIsolated: '{count} {count:guest|guests} isolated',
  nodesIsolated: '{nodes} isolated',
  partitionExplanation:
    '{minority} {count:is|are} running without quorum. The partition that contains {majority} has quorum.',
  alsoUnreachable: '{nodes} {count:is|are} also unreachable.',

  deviceVanished: 'Quorum device not reporting',
  deviceVanishedExplanation:
    'The quorum device is still configured, but the connected node no longer reports it. Without its vote, a node failure may break quorum.',
  deviceVanishedNextStep: 'Run "systemctl status corosync-qdevice" and "pvecm status" on each node.',
  deviceDisconnected: 'Quorum device disconnected',
  noMargin: 'No spare votes',
  votesPresent: '{votes} of {expected} present',
});
