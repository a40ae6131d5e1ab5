import { defineMessages } from '../../base/messageCatalog.ts';

/** States of the HA master, the HA stack as a whole, and a node's LRM and watchdog. */
export const haStackStateMessages = defineMessages('haStackState', {
  master: 'Master {node}',
  masterUnnamed: 'Master active',
  masterWithScheduler: '{master} ({scheduler} load scheduler)',
  masterExplanation: 'This node makes the HA decisions for the cluster.',
  masterIdle: 'HA idle',
  masterIdleExplanation: 'The HA manager is idle because there are no HA resources.',
  neverUsed: 'HA not in use',
  neverUsedExplanation: 'The HA manager has never been active on this cluster.',
  masterUnresponsive: 'Master not responding',
  masterUnresponsiveWithAge: 'Master not responding for {age}',
  masterUnresponsiveExplanation:
    'The HA master {node} has stopped reporting. Another node will take over after about two minutes.',
  unnamedMasterUnresponsiveExplanation:
    'The HA master has stopped reporting. Another node will take over after about two minutes.',
  masterUnresponsiveNextStep: 'Wait for a new master to take over, and check the previous master node.',
  awaitingMaster: 'Waiting for a new master',
  masterNotReported: 'The HA master was not reported.',
  clockDrift: 'Clock drift',
  masterClockDriftExplanation: 'The node clocks are out of sync, so the times shown may be wrong.',
  lrmClockDriftExplanation: "The node's clock is out of sync.",
  clockDriftNextStep: 'Fix time synchronization on the node.',

  armed: 'Armed',
  armedExplanation: 'HA will fence failed nodes and restart their guests.',
  standby: 'Standby',
  standbyExplanation: 'There are no HA resources to protect.',
  unprotected: 'Standby, resources unprotected',
  unprotectedExplanation: 'HA resources are configured, but HA is not protecting them.',
  unprotectedNextStep: 'Check the status of the master and the LRMs.',
  disarming: 'Disarming',
  disarmingWithAge: 'Disarming for {age}',
  disarmingInMode: 'Disarming ({mode} mode)',
  disarmingInModeWithAge: 'Disarming for {age} ({mode} mode)',
  disarmingExplanation: 'HA is being disarmed and is waiting for active migrations to finish.',
  disarmed: 'Disarmed',
  disarmedWithAge: 'Disarmed for {age}',
  disarmedInMode: 'Disarmed ({mode} mode)',
  disarmedInModeWithAge: 'Disarmed for {age} ({mode} mode)',
  disarmedExplanation: 'HA will not fence nodes or recover guests.',
  disarmedFreezeExplanation:
    'HA will not fence nodes or recover guests. Guests remain in their current state.',
  disarmedIgnoreExplanation: 'HA will not fence nodes, monitor guests or recover them.',
  armStateUnsupported: 'Disarming not supported',
  armStateUnsupportedExplanation:
    'HA may be armed, but its armed status is reported only by pve-ha-manager 5.1.3 or later.',
  armStateNotReported: 'The server did not report whether HA is armed.',

  lrmActive: 'Active',
  lrmActiveExplanation: 'The LRM is managing HA resources on this node.',
  lrmIdle: 'Idle',
  lrmIdleExplanation: 'There are no HA resources on this node.',
  lrmUnused: 'Not in use',
  lrmNoStatus: 'No LRM status',
  lrmNoStatusExplanation: 'No LRM status is available for this node.',
  lrmNotReported: 'The LRM status was not reported.',
  lrmWaitingForLock: 'Waiting for lock',
  lrmWaitingForLockExplanation: 'The LRM has pending work but has not acquired its agent lock yet.',
  lrmWaitingForLockNextStep: 'If this lasts more than 2 minutes, check quorum.',
  lrmLostLock: 'Agent lock lost',
  lrmLostLockExplanation: 'The node can no longer run HA guests and will self-fence.',
  lrmLostLockNextStep: "Check the node's network connection.",
  lrmRestarting: 'Restarting LRM',
  lrmRestartingShort: 'Restarting',
  lrmShuttingDown: 'Shutting down',
  lrmShutdownExplanation:
    'This is a planned shutdown or restart. HA will freeze or move the guests according to the shutdown policy.',
  lrmUnresponsive: 'Not responding',
  lrmUnresponsiveWithAge: 'Not responding for {age}',
  lrmUnresponsiveExplanation:
    'The LRM has not reported its status for more than 30s. This may be inaccurate if the connected node has no quorum.',
  lrmUnresponsiveNextStep:
    'Start pve-ha-lrm on the node if it is stopped. If it hangs instead, the watchdog may reset the node.',
  lrmMaintenance: 'Maintenance',
  lrmDraining: 'Maintenance ({count} HA {count:resource|resources} remaining)',
  lrmMaintenanceExplanation: 'HA will move guests off this node and move them back after maintenance.',
  lrmMaintenanceNextStep: 'Monitor the drain. To end maintenance, run Leave Maintenance Mode on the node.',
  lrmUnresponsiveInMaintenance: 'Maintenance, LRM not responding',
  lrmUnresponsiveInMaintenanceExplanation:
    'The node is online, but its LRM has stopped reporting, so its remaining resources are not being moved.',
  checkLrmService: 'Check the pve-ha-lrm service on the node.',
  lrmUnresponsiveWhileDraining: 'Not responding, {count} HA {count:resource|resources} remaining',
  lrmUnresponsiveWhileDrainingExplanation:
    'The node stopped responding during maintenance, before it was drained.',
  maintenancePoweredOff: 'Maintenance, powered off',
  maintenancePoweredOffExplanation:
    'The node stopped responding after it entered maintenance mode. This is expected if it was shut down.',

  watchdogArmedExplanation: 'The node will self-fence about 60s after losing quorum.',
  watchdogStandby: 'Not armed',
  watchdogStandbyExplanation: 'The node will not self-fence if it loses quorum.',
  watchdogReleasedExplanation: "The node's watchdog has been released because HA is disarmed.",
  watchdogNotReported:
    'The watchdog status was not reported. This feature requires pve-ha-manager 5.1.3 or later.',
});
