import { defineMessages } from '../../base/messageCatalog.ts';

/** Labels for summaries that count objects by state, as in "2 migrating, 1 in error state". */
export const rollUpMessages = defineMessages('rollUp', {
  unknown: 'not checked',
  offline: 'offline',
  removed: 'removed',
  beingFenced: 'being fenced',
  rejoining: 'rejoining HA',
  inMaintenance: 'in maintenance',
  drainBlocked: 'drain blocked',
  migrating: 'migrating',
  noEligibleNode: 'without an eligible node',
  recovering: 'recovering',
  awaitingFencing: 'waiting for fencing',
  inError: 'in error state',
  frozen: 'frozen',
  missing: 'missing',
  unmonitored: 'not monitored',
  starting: 'starting',
  stopping: 'stopping',
  full: 'full',
  unavailable: 'unavailable',
  unhealthy: 'unhealthy',
});
