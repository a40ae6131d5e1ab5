import { defineMessages } from '../../base/messageCatalog.ts';

/** Notifications about alarms, and the summary of the most severe alarm. */
export const notificationMessages = defineMessages('notification', {
  alarm: '{cluster}: {headline}.',
  withImpact: '{headline} ({impact})',
  lost: 'lost',
  severalGuests: '{count} guests {condition}: {names}',
  recoveryFinished: '{cluster}: HA has finished recovering guests from {nodes}.',
  reminder: '{cluster}: {headline} (still unresolved).',
  quorumRegained: '{cluster} has regained quorum.',
  quorumRegainedAfter: '{cluster} has regained quorum after {duration}.',
  startupSummary: '{count} {count:cluster needs|clusters need} attention: {alarms}.',
  moreClusters: 'and {count} more',
  showAlarms: 'Show Alarms',
});
