import { defineMessages } from '../../base/messageCatalog.ts';

/** Notifications about alarms, and the summary of the most severe alarm. */
export const notificationMessages = defineMessages('notification', {
  alarm: '{cluster}: {headline}. {details}',
  withImpact: '{headline} ({impact})',
  severalGuests: '{count} guests {condition}: {names}',
  recoveryFinished: '{cluster}: HA has finished recovering guests from {nodes}. {details}',
  reminder: '{cluster}: {headline}. This is still unresolved. {nextStep}',
  quorumRegained: '{cluster} has regained quorum.',
  quorumRegainedWithVotes: '{cluster} has regained quorum with {votes} of {expected} votes ({margin}).',
  quorumOutageDuration: 'Quorum was lost for {duration}.',
  startupSummary: '{count} {count:cluster needs|clusters need} attention: {alarms}.',
  moreClusters: 'and {count} more',
  showAlarms: 'Show Alarms',
});
