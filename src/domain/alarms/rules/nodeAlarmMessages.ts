import { defineMessages } from '../../../base/messageCatalog.ts';

/** Alarms about nodes. A condition in lowercase follows the name of the node: "pve3 offline". */
export const nodeAlarmMessages = defineMessages('nodeAlarm', {
  offline: 'offline',
  offlineWithMinimumAge: 'offline for at least {age}',
  isolated: 'isolated',
  guestsRunning: '{count} {count:guest|guests} still running',
  noGuestsDown: 'no guests down',
  guestsDownElsewhere: '{count} {count:guest|guests} down on other nodes',
  otherGuestsUnknown: 'guests on other nodes not checked',
  guestStatusUnknown: 'guests not checked',
  minimumGuestsDown: 'at least {count} {count:guest|guests} down',
  guestsUnknown: '{count} {count:guest|guests} not checked',
  guestsDownAndUnknown: '{count} {count:guest|guests} down, {unknown} not checked',
  minimumGuestsDownAndUnknown: 'at least {count} {count:guest|guests} down, {unknown} not checked',
  guestsUnreachable: '{count} {count:guest|guests} unreachable',
  guestsMayStillBeRunning: 'If only its network has failed, the guests may still be running.',
  notReturned: 'still offline after a planned outage',
  notReturnedWithAge: 'still offline {age} after a planned shutdown',
  recoverNextStep:
    'If the node does not come back, make sure that it is powered off, and recover its guests on the other nodes. Guests whose disks are all on shared storage need no backup.',
  noMarginLeft: 'The cluster will lose quorum if it loses another vote.',

  joining: 'joining the cluster',
  joiningExplanation: 'The node was added to the cluster, and has not been online yet.',
  joiningNextStep: 'Wait for the node to finish joining.',
  notJoined: 'offline since it was added',
  removed: 'removed from the cluster',
  guestsLeft: '{count} {count:guest|guests} left on it',
  removedExplanation:
    'The configurations of {names} are still assigned to this node, so the cluster cannot run or monitor them.',
  removedNextStep:
    'Run "pvecm status" on the other nodes first, because a Corosync failure can look the same while the guests keep running. Only if {node} was removed and is powered off, move the configuration files of its guests from /etc/pve/nodes/{node} to another node.',
  flapping: 'flapping',
  flappingExplanation:
    'The node left the cluster {count} times in {duration}. HA will fence it if it stays offline for 60s. This warning will clear once the node has been stable for {minutes} minutes.',
  flappingNextStep: "Check the node's Corosync links and its log.",

  shuttingDown: 'shutting down',
  shutdownStuck: 'stuck shutting down',
  shutdownStuckNextStep: "Check the node's console for a service or guest that is not stopping.",
  backOnline: 'back online',
  backOnlineExplanation:
    '{count} {count:guest|guests} ({names}) {count:has|have} not started since the node came back online.',
  notReportedSinceReturn: 'The node has not reported the status of {names} since it came back.',
  wasReset: 'back online after a restart',
  wasResetExplanation: 'The node restarted during its last outage, and so did its guests.',
  backOnlineNextStep: 'Wait for the guests to start. Manually start any that are not set to start at boot.',
  willNotStart: '{names} {count:is|are} not set to start at boot, and will stay off.',
  willNotStartNextStep: 'Start {names}.',
  plannedUnreachable: 'Unreachable (planned)',
  plannedUnreachableWithAge: 'Unreachable for {age} (planned)',
  plannedUnreachableExplanation:
    "{node} was shutting down or in maintenance mode, and none of the cluster's other addresses is responding.",
  plannedOffline: 'offline (planned)',
  plannedOfflineWithAge: 'offline for {age} (planned)',
  shuttingDownFreezeExplanation:
    'The node stopped its guests ({names}). They will stay down until the node is back.',
  shuttingDownFailoverExplanation:
    'The node stopped its guests ({names}). HA will try to restart the HA guests on other nodes about a minute after the node goes offline.',
  frozenGuests: '{count} {count:guest|guests} ({names}) will stay down until the node is back.',
  waitForNode: 'Wait for the node to come back online.',
  waitForHa: 'Wait for HA to recover the guests.',

  rejoining: 'rejoining HA',
  noStatistics: 'not reporting statistics',
  noLrmStatus: 'not reporting its LRM status',
  statusUnknown: 'not checked',
  drainBlocked: 'drain blocked ({blocked} of {count} HA {count:resource|resources})',
  lostLock: 'missing its agent lock',
  lrmUnresponsive: 'LRM not responding',
  clockDrift: 'clock out of sync',
  otherState: '({state})',
});

/** The alarm for a rolling update that needs the user's attention. */
export const rollingUpdateAlarmMessages = defineMessages('rollingUpdateAlarm', {
  paused: 'Rolling update paused at {node}',
  waiting: 'Rolling update waiting at {node}',
  open: 'Show Rolling Update',
  pausedNextStep:
    'Open the rolling update, review the changes that are still in effect, then resume or cancel it.',
  waitingNextStep:
    'Open the rolling update for details. It will continue automatically once the issue is resolved.',
});
