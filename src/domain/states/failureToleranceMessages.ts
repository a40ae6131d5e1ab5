import { defineMessages } from '../../base/messageCatalog.ts';

/** Results of the check whether a cluster tolerates the failure of any one node. */
export const failureToleranceMessages = defineMessages('failureTolerance', {
  tolerated: 'Yes',
  toleratedBadge: 'Tolerates one node failure',
  toleratedShortBadge: 'Tolerated',
  toleratedExplanation:
    'If any one node fails, the cluster will keep quorum and every HA resource can start on another node. Guests without HA will stay down.',
  probablyTolerated: 'Yes, based on the available data',
  probablyToleratedBadge: 'Probably tolerates one node failure',
  probablyToleratedShortBadge: 'Probably tolerated',
  probablyToleratedExplanation:
    'Based on the available data, every HA resource has an eligible node. {caveat}',
  disarmed: 'No (HA is disarmed)',
  disarmedBadge: 'No failover',
  disarmedExplanation: 'While HA is disarmed, the guests of a failed node will not be restarted.',
  notTolerated: 'No ({failures})',
  notToleratedExplanation: 'If one of these nodes fails, HA cannot keep all guests running.',
  runWhatIf: 'Run What If… on the node.',
  losesQuorum: '{node}: quorum will be lost',
  blocksCeph: '{node}: Ceph I/O will block',
  probablyBlocksCeph: '{node}: Ceph I/O will probably block',
  cephProbablyBlockedBadge: 'Ceph probably stalls if {node} fails',
  cephBadge: 'Ceph stalls if {node} fails',
  cephAnyNodeBadge: 'Ceph stalls if any one of {count} nodes fails',
  cephMultipleNodesBadge:
    'Ceph stalls if {node} fails ({others} more single {others:point|points} of failure)',
  noEligibleNode: '{node}: {count} {count:guest has|guests have} no eligible node',
  cannotStart: '{node}: {count} {count:guest|guests} cannot start on another node',
  noEligibleNodeOrCannotStart:
    '{node}: {count} {count:guest has|guests have} no eligible node, and {failing} cannot start on another node',
  quorumLossBadge: 'No quorum if {node} fails',
  quorumLossMultipleNodesBadge:
    'No quorum if {node} fails ({others} more single {others:point|points} of failure)',
  guestsDownBadge: '{count} {count:guest|guests} down if {node} fails',
  guestsDownMultipleNodesBadge:
    '{count} {count:guest|guests} down if {node} fails ({others} more single {others:point|points} of failure)',
  lowMemory: 'Low memory ({targets})',
  lowMemoryTarget: '{target} if {node} fails',
  lowMemoryBadge: 'Low memory if {node} fails',
  lowMemoryMultipleNodesBadge:
    'Low memory if {node} fails ({others} more single {others:point|points} of failure)',
  lowMemoryExplanation:
    'Every HA resource has an eligible node, but memory will run out if all recovered VMs use their full allocation.',
  lowMemoryDetail: '{target} will run low on memory if {node} fails.',
  unknownBadge: 'Failover unknown',
  loadingBadge: 'Checking failover ({percent}% done)',
  loadingExplanation: 'Loaded the configurations of {loaded} of {total} HA guests so far.',
  noNodeOnline: 'No node is reported as online, so the effect of a node failure cannot be predicted.',
  unknownExplanation: 'The effect of a node failure cannot be predicted. {reason}',
  missingInput: 'Required data is missing.',
  uncertainStarts:
    'It is unknown whether {count} {count:guest|guests} can start on another node. {sid}: {reason}',
});
