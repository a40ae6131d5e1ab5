import { defineMessages } from '../../base/messageCatalog.ts';

/** The state of HA and its guests in a cluster without quorum. */
export const quorumLossMessages = defineMessages('quorumLoss', {
  downExplanation:
    'This guest should be running on {node} but is not. It cannot be started until quorum is restored.',
  mayBeDown: 'May be down',
  mayBeDownExplanation:
    'This guest may be down because {node} is unreachable. It cannot be restarted until quorum is restored.',
  downOnNode: 'Down on {node}',
  mayHaveRestartedElsewhere:
    'The unreachable nodes may have formed their own quorum and restarted this guest. Check those nodes before you force quorum on {node}, or the guest could end up running on two nodes.',
  downCount: '{count} down',
  mayBeDownCount: '{count} may be down',
  haInactive: 'Cannot act without quorum',
  noFailover: 'Not possible without quorum',
  explanation: 'HA cannot start, move or recover guests until quorum is restored.',
});
