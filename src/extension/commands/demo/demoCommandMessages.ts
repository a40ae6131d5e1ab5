import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the commands that control the demo's simulated clusters. */
export const demoCommandMessages = defineMessages('demoCommand', {
  notRunning: 'The simulated clusters are not running. Enable the demo connection first.',
  notLoaded: 'The simulated clusters have not been loaded yet. Wait a moment and try again.',
  unexpectedResponse: 'The simulator sent an unexpected response.',
  rejected: 'The simulator rejected the request: {reason}',
  rejectedWithStatus: 'The simulator rejected the request with HTTP status {status}.',
  stillListed: 'The simulated clusters, labeled "demo", are still listed alongside your own clusters.',
  removeQuestion: 'Remove the demo?',
  removeDetail:
    'All simulated clusters and your changes to them will be discarded. Your own clusters are not affected.',
  removeButton: 'Remove Demo',

  selectCluster: 'Select a simulated cluster',
  selectNode: 'Select a simulated node',
  selectEvent: 'Select an event to simulate',
  clusterTitle: 'Simulated Cluster {cluster}',
  nodeTitle: 'Simulated Node {node} in {cluster}',
  selectNodeToPowerOn: 'Select a simulated node to power on',
  selectNodeToPowerOff: 'Select a simulated node to power off',
  booting: '{node} is booting and will be online in less than a minute.',

  loseQuorum: 'Lose Quorum',
  loseQuorumDetail: 'Isolates nodes until only a minority remains connected.',
  restoreQuorum: 'Restore Quorum',
  restoreQuorumDetail: 'Reconnects all nodes.',
  connectQdevice: 'Connect a Quorum Device',
  connectQdeviceDetail: "The quorum device's votes count toward quorum.",
  disconnectQdevice: 'Disconnect the Quorum Device',
  disconnectQdeviceDetail: "The cluster loses the quorum device's votes.",
  disarmFreeze: 'Disarm HA (Freeze Resources)',
  disarmFreezeDetail:
    'Turns off fencing and recovery. Resources keep their current state. Requires Proxmox VE 9.2 or later.',
  disarmIgnore: 'Disarm HA (Ignore Resources)',
  disarmIgnoreDetail:
    'Turns off fencing and recovery. Resources can be moved manually. Requires Proxmox VE 9.2 or later.',
  arm: 'Arm HA',
  armDetail: 'HA resumes managing its resources.',

  disconnectNetwork: 'Disconnect the Network',
  disconnectNetworkDetail:
    'The node loses quorum. If it is running HA guests, the watchdog resets the node after a minute.',
  reconnectNetwork: 'Reconnect the Network',
  reconnectNetworkDetail: 'The node rejoins the cluster.',
  enterMaintenance: 'Enter Maintenance',
  enterMaintenanceDetail: "HA migrates the node's guests to other nodes where possible.",
  leaveMaintenance: 'Leave Maintenance',
  leaveMaintenanceDetail: 'HA migrates the guests back to this node.',
  reboot: 'Reboot',
  rebootDetail: 'The HA services stop first, and HA resources are frozen during the reboot.',
  addLoad: 'Add CPU Load',
  addLoadDetail: 'Every guest on the node uses 100% of its CPUs.',
  removeLoad: 'Remove CPU Load',
  removeLoadDetail: 'Every guest on the node is nearly idle.',

  scenarioTitle: 'Run Scenario',
  selectScenario: 'Select a scenario to run on a simulated cluster',
  noClusterForScenario:
    'No simulated cluster has HA resources to fail over. Remove the demo and start it again.',
  scenarioRunning:
    'A simulated failure is already in progress. Wait for it to finish, or cancel it from the progress notification.',
  scenarioProgress: 'Scenario on {cluster}',

  identitiesUnavailable: 'You can switch identities only in the demo. Start the demo first.',
  identityTitle: 'Switch Identity',
  selectIdentity: 'Select a user for {name}',
  identityDetail: 'Can plan, apply, request deletions and review requests from other users.',
  identitySwitched: 'You are now acting as {actor} on {name}.',
});
