import { defineMessages } from '../../base/messageCatalog.ts';

/** States that include the problems of related records, and their categories, which follow a number. */
export const shownStateMessages = defineMessages('shownState', {
  stateWithAlarms: '{state}, {alarms}',
  withAlarms: 'with alarms',
  onUnhealthyCeph: 'on unhealthy Ceph',
  down: 'down',
  mayBeDown: 'may be down',
});
