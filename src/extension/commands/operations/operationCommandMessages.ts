import { defineMessages } from '../../../base/messageCatalog.ts';

/** Prompts and errors of the commands that run operations on guests and nodes. */
export const operationCommandMessages = defineMessages('operationCommand', {
  guestCount: '{count} guests',
  nodeCount: '{count} nodes',
  nodeLabel: 'node {node}',
  yes: 'Yes',
  no: 'No',
  selectGuest: '{operation}: Select a guest',
  selectNode: '{operation}: Select a node',
  selectCluster: '{operation}: Select a cluster',
  selectSingleGuest: 'Select one guest. {reason}',
  diskSize: '{size} disk',
  notPossible: '{operation} is not possible. {reason}',
  notPossibleForGuest: '{operation} is not possible for {guest}. {reason}',
  choiceUnavailable: '{operation} was not started because {choice} {problem}.',
  moreRejected: '{count} other {count:guest is|guests are} also ineligible.',
  rejectedByAggregator: 'The aggregator rejected the operation.',
  largeBatch: 'You have selected {count} guests in total.',
  guestsNotFound: 'These guests no longer exist. Refresh the view.',
  availableAgain: 'These actions are available again.',
  protectedClusterPrompt: '{cluster} is protected. Type {cluster} to continue.',
  clusterNameMismatch: 'The cluster name does not match.',
  typeNodeName: 'Type {node} to continue.',
  nodeNameMismatch: 'The node name does not match.',
  createProtectedBackup: 'Create Protected Backup',
  oneNodeAtATime:
    '{operation} can be run on only one node at a time. Check the cluster before you continue with the next node.',

  drainOperation: 'Drain Node',
  selectNodeToDrain: 'Select a node to drain',
  nothingToDrain: 'There is nothing to drain because no guests are running on {node}.',
  drainQuestion: 'Drain {node}?',
  drainTitle: 'Drain {node}',
  drainButton: 'Drain…',
  draining: 'Draining',
  selectGuestsToMigrate: 'Select the guests to migrate despite the risk',
  selectGuestsToShutDown:
    'No target node was found for these guests. Select the ones to shut down. The others will keep running.',
  retryDrain: 'Retry on Other Nodes…',
  showAll: 'Show All',

  selectMaintenanceNode: 'Select a node',
  openMaintenanceTerminal: 'Open Maintenance Terminal',
  maintenanceTerminalName: '{node}: maintenance',
  unlockTerminalName: '{node}: unlock {vmid}',
  invalidTerminalTarget:
    'No terminal was opened because the cluster reported an invalid node name or guest ID (node "{node}"). Check the cluster in Proxmox.',

  returnOperation: 'Bring Guests Back',
  selectReturnNode: 'Select the node to bring guests back to',
  nothingToReturn: 'No guests are waiting to return to {node}. Use Migrate to move other guests.',
  stillInMaintenance: '{node} is still in maintenance mode.',
  stillInMaintenanceDetail:
    'Guests cannot be migrated to this node. Take it out of maintenance mode, then run Bring Guests Back again.',
  returnTitle: 'Bring guests back to {node}',
  returnButton: 'Bring Back',
  chooseGuestsButton: 'Choose Guests…',
  deselectGuests: 'Deselect any guests that you want to skip',
  returning: 'Bringing guests back to',

  unlockNodeUnknown: 'This guest cannot be unlocked from here because Proxmox did not report its node.',
  notLocked: '{guest} is not locked.',
  locked: '{guest} is locked ({lock})',
  unlockAdvice: 'Unlock the guest only if no task is running on it.',
  openTerminal: 'Open Terminal',
});
