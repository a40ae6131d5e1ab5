import { defineMessages } from '../../base/messageCatalog.ts';

/** Alarms about nodes. A condition in lowercase follows the name of the node: "pve3 offline". */
export const nodeAlarmMessages = defineMessages('nodeAlarm', {
  offline: 'offline',
  offlineWithMinimumAge: 'offline for at least {age}',
  noGuestsDown: 'no guests down',
  guestStatusUnknown: 'guest status unknown',
  minimumGuestsDown: 'at least {count} {count:guest|guests} down',
  guestsUnknown: 'status of {count} {count:guest|guests} unknown',
  guestsDownAndUnknown: '{count} {count:guest|guests} down, {unknown} unknown',
  minimumGuestsDownAndUnknown: 'at least {count} {count:guest|guests} down, {unknown} unknown',
  noMarginLeft: 'The cluster cannot lose another vote.',

  shuttingDown: 'shutting down',
  plannedOffline: 'offline (planned)',
  plannedOfflineWithAge: 'offline for {age} (planned)',
  shuttingDownFreezeExplanation:
    'The node stopped its HA guests ({names}). They will stay down until the node is back.',
  shuttingDownFailoverExplanation:
    'The node stopped its HA guests ({names}). HA will try to restart them on other nodes about a minute after the node goes offline.',
  frozenGuests: '{count} {count:guest|guests} ({names}) will stay down until the node is back.',
  waitForNode: 'Wait for the node to return.',
  waitForHa: 'Wait for HA to recover the guests.',

  rejoining: 'rejoining HA',
  noStatistics: 'not reporting statistics',
  noLrmStatus: 'not reporting its LRM status',
  statusUnknown: 'status unknown',
  drainBlocked: 'drain blocked ({blocked} of {count} HA {count:resource|resources})',
  lostLock: 'without its agent lock',
  lrmUnresponsive: 'LRM not responding',
  clockDrift: 'clock out of sync',
  otherState: '({state})',
});
