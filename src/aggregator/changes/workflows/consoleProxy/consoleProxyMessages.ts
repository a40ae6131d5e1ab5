import { defineMessages } from '../../../../base/messageCatalog.ts';

/** Reasons why a console could not be opened or was closed. */
export const consoleProxyMessages = defineMessages('consoleProxy', {
  guestInCluster: '{guest} in {cluster}',
  nodeUnknown: 'Node {node} was not found in {cluster}.',
  nodeOffline:
    'Node {node} in {cluster} is offline, so its shell is not available. Use its physical console or remote management interface.',
  guestUnknown:
    "VMID {vmid} was not found in {cluster}. It may have been removed, or the cluster's API token may lack VM.Audit on it.",
  guestReplaced:
    '{guest} has been renamed since you selected it (previously {name}). Refresh and verify that it is the correct guest.',
  guestTemplate: '{guest} is a template and has no console.',
  guestStopped: '{guest} is not running. Start it to open its console.',
  guestMoved: '{guest} was just migrated or removed from {node}. Try again.',
  nodeUnreachable: '{guest} is on {node}, which is not responding ({reason}). Check that node first.',
  noScreen:
    '{guest} has no graphical console because its display is set to {display}. Open its terminal, or change the display and restart the VM.',
  noSerialPort: '{guest} has no serial port for a terminal. Add one (serial0: socket) and restart the VM.',
  noSerialPortUseGraphicalConsole:
    '{guest} has no serial port for a terminal. Add one (serial0: socket) and restart the VM, or open its graphical console.',
  clusterUnreachable:
    'Could not open the console because {cluster} is unreachable ({reason}). Try again later.',
  clusterRemoved: '{cluster} was removed from this aggregator.',
  keyLimitReached: 'You have reached the limit of {count} open consoles. Close one first.',
  globalLimitReached: 'The aggregator has reached the limit of {count} open consoles. Close one first.',

  proxmoxFailed: '{cluster}: Proxmox could not open the console of {target} on {node} ({reason}).',
  nodeShellVersion:
    'With an API token, a node shell requires pve-manager 9.0.13 or later. Proxmox VE 8 does not support it.',
  vmTerminalVersion:
    'With an API token, a VM terminal requires qemu-server 9.1.7 or later (on Proxmox VE 8: 8.4.7, with pve-manager 8.4.19).',
  containerTerminalVersion:
    'With an API token, a container terminal requires pve-container 6.1.3 or later (on Proxmox VE 8: 5.3.4, with pve-manager 8.4.19).',
  upgradeNode: 'Upgrade the node at {endpoint}, or connect to the cluster with a user name and password.',
  upgradeNodeIfOlder:
    'If the node at {endpoint} runs an older version, upgrade it or connect to the cluster with a user name and password.',
  grantPrivileges: "Grant the cluster's API token VM.Console on guests and Sys.Console on nodes.",
  tryAgain: 'Try again.',
  openFailed: 'The console could not be opened.',
  closedBeforeConnect: 'The console was closed before the client connected.',

  closedByProxmox: 'Proxmox closed the console.',
  closedByUser: 'The user closed the console.',
  keyRevoked: 'Your key or session is no longer valid.',
  aggregatorStopped: 'The aggregator stopped.',
  writesDisabled: 'Writes were turned off.',
  canceledWhileOpening:
    'The console was not opened because the key was revoked, writes were turned off or the aggregator stopped.',
  neverConnected: 'The client did not connect in time.',
  sessionEnded: '{reason} The session lasted {duration}.',
});
