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
    'The unreachable nodes may have quorum among themselves and may have restarted this guest. Check them before you force quorum on {node}, because doing so could start a second copy.',
  downCount: '{count} down',
  mayBeDownCount: '{count} may be down',
  haInactive: 'Cannot act without quorum',
  noFailover: 'Not possible without quorum',
  explanation: 'HA cannot start, move or recover guests until quorum is restored.',
});
