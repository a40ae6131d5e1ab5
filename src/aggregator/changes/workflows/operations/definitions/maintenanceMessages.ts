import { defineFindings, later, outage } from '../../../../../contract/operate/findingCatalog.ts';

/** Refusals, warnings and results of the operations that switch HA maintenance mode. */
export const maintenanceMessages = defineFindings('maintenance', {
  noApi:
    'Maintenance mode has an API since Proxmox VE {version}, and the node that Proxbox is connected to is older. Run "{command}" on any node.',
  notTracked:
    'HA does not track {node} yet, so the node has no maintenance mode. Without HA guests, drain the node instead.',
  containersRestart: outage(
    'Downtime',
    'HA will restart {count} {count:container|containers} on other nodes',
    'HA will stop {guests}, and start {count:it|them} on another node.',
  ),
  olderTargets: later(
    'Older nodes',
    'HA may fail to move guests to {nodes}',
    'HA may choose {nodes}, where Proxmox refuses guests with a unique ID until Proxmox VE {version}. Those guests then stay on {node}. Drain the node instead.',
  ),
  entered: 'Maintenance mode is enabled.',
  left: 'Maintenance mode is disabled.',
  alreadyEntered: 'Maintenance mode is already enabled.',
  alreadyLeft: 'Maintenance mode is not enabled.',
  moving: 'HA is moving {guests}.',
  notMoved:
    'HA has not moved {guests}, and will keep trying. Migrate or shut down {count:that guest|those guests}, or disable maintenance mode.',
  movesUnknown: "HA's migrations could not be followed: {error}. Check which guests are still on the node.",
});
