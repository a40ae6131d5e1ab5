import { defineMessages } from '../../base/messageCatalog.ts';

/** States of a node. */
export const nodeStateMessages = defineMessages('nodeState', {
  online: 'Online',
  onlineExplanation: 'The node is online, and the cluster has quorum.',
  membershipNotReported: 'The server did not report whether this node is online.',
  rejoining: 'Online, rejoining HA',
  rejoiningExplanation:
    'The node has rejoined the cluster. HA will not start or move guests there until the HA manager has detected it.',
  rejoiningNextStep: 'Wait about 10s for the HA manager. If this persists, check pve-ha-crm on the master.',
  starting: 'Online, starting services',
  startingExplanation:
    'The node has just come back online and has not reported its HA status or statistics yet.',
  noLrmStatus: 'Online, no LRM status',
  noLrmStatusExplanation:
    'The node is online but has not reported its LRM status, so its HA guests might not be running or protected.',
  noStatistics: 'No statistics',
  noStatisticsExplanation:
    'The node is online, but pvestatd is not reporting statistics. The service may be stopped or blocked by an unresponsive storage. Its usage data is stale, and a guest that fails on it raises no alarm.',
  noStatisticsNextStep:
    'On the node, check that pve-cluster is running, and that "pvesm status" does not hang on a storage. Then restart pvestatd.',
  inMinority: 'Online, without quorum',
  inMinorityExplanation: 'The node is running in a partition that has no quorum.',
  isolated: 'Isolated',
  isolatedExplanation: 'The node is running, but it has no Corosync connection to the rest of the cluster.',
  isolatedNextStep:
    'Check Corosync and its network on this node. Do not force quorum, and do not start its guests on another node.',
  inOtherPartition: 'Running, in another partition',
  inOtherPartitionExplanation: 'The node responds, but it has no Corosync connection to the connected node.',
  unreachable: 'Unreachable',
  unreachableExplanation:
    'This node cannot be reached from the connected node. It is either powered off or in another network partition.',

  offline: 'Offline',
  offlineWithAge: 'Offline for {age}',
  offlineWithMinimumAge: 'Offline for at least {age}',
  offlineWithDetail: '{state} ({detail})',
  noHaGuests: 'no HA guests',
  unmanagedGuests: '{count} non-HA {count:guest|guests}',
  remainingResources: '{count} HA {count:resource|resources} not drained',
  offlineExplanation: 'The node has left the cluster. HA will fence the node and then restart its guests.',
  offlineWithUnmanagedExplanation:
    'The node has left the cluster. HA will fence the node and then restart its HA guests. {count} non-HA {count:guest|guests} will not be restarted.',
  offlineWithoutGuestsExplanation: 'There are no HA guests on this node.',
  offlineUnmanagedOnlyExplanation:
    'There are no HA guests to recover. {count} non-HA {count:guest is|guests are} down or unreachable and will not be restarted.',
  repairNode: 'Repair the node.',
  repairNodeAndGuests: 'Repair the node, and decide how to recover its non-HA guests.',
  offlineWhileDraining: 'Offline during drain',
  offlineWhileDrainingExplanation:
    'The node went offline before it was drained. HA will fence the node and then restart the remaining guests.',
  plannedOffline: 'Offline (planned)',
  plannedOfflineWithAge: 'Offline for {age} (planned)',
  plannedOfflineExplanation: 'The node stopped its guests and shut down cleanly.',
  waitOrPowerOn: 'Wait for the node to come back online, or power it on.',
  powerOnAfterMaintenance: 'Power the node on when maintenance is complete.',
  beingFenced: 'Being fenced',
  beingFencedWithAge: '{offline}, being fenced',
  beingFencedExplanation: "The node is offline. HA is waiting for the node's watchdog to reset it.",
  beingFencedNextStep: 'Wait for fencing to complete. Recovery will start automatically.',
  removed: 'Removed',
  removedExplanation: 'The node is no longer a member of the cluster.',

  maintenance: 'Maintenance',
  maintenanceExplanation: 'The node is in maintenance mode. HA will not place guests on it.',
  drained: 'Maintenance (drained)',
  drainedExplanation: 'No guest is running on the node.',
  stillRunning: 'Maintenance ({count} {count:guest|guests} still running)',
  stillRunningExplanation:
    'HA will not move {count:this guest|these guests}. Migrate or shut down {count:it|them} before you power off the node.',
  willReturn: '{count} HA {count:resource|resources} will be moved back after maintenance.',
  draining: 'Maintenance ({count} to move)',
  drainingExplanation: "HA is moving this node's resources to other nodes.",
  drainProgress: '{moved} of {total} resources {moved:has|have} been moved.',
  drainBlocked: 'Maintenance ({count} to move, {blocked} blocked)',
  drainBlockedExplanation:
    'The drain is blocked because {count} HA {count:resource has|resources have} no eligible node.',
  drainBlockedNextStep:
    "Open the node's page, and select Check Maintenance Readiness under More to see which resources are blocked and why.",
});
