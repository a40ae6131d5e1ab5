import { defineMessages } from '../../base/messageCatalog.ts';

/** Labels for states that include the problems of related records, and for counts such as "2 with alarms". */
export const displayedStateMessages = defineMessages('displayedState', {
  stateWithAlarms: '{state}, {alarms}',
  withAlarms: 'with alarms',
  onUnhealthyCeph: 'on unhealthy Ceph',
  down: 'down',
  frozenCount: '{count} frozen',
  mayBeDown: 'may be down',
});
