import { defineMessages } from '../../base/messageCatalog.ts';

/** The short summary of an alarm, for notifications and the text above the tree. */
export const alarmSummaryMessages = defineMessages('alarmSummary', {
  brief: '{subject}: {explanation}',
  briefInCluster: '{subject} in {cluster}: {explanation}',
  affectedGuests: 'Affected guests: {names}.',
  otherAlarms: 'Other alarms: {alarms}.',
});
