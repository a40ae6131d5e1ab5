import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts that describe the progress of draining a node. */
export const drainStatusMessages = defineMessages('drainStatus', {
  draining: '{node} is being drained ({counts}).',
  drained: '{node} is drained. No running HA resources remain on it.',
  poweredOff: '{node} was drained and is powered off.',
  offlineBeforeDrained:
    '{node} went offline before it was drained, with {count} HA {count:resource|resources} remaining.',
  unknown: 'The drain status of {node} is unknown.',
  remainingUnknown: 'remaining resources unknown',
  remaining: '{count} remaining',
  moved: '{moved} of {total} moved',
  moving: '{count} moving',
  stuck: '{count} stuck',
});
