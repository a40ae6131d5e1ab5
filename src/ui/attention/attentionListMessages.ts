import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the list of problems. */
export const attentionListMessages = defineMessages('attentionList', {
  title: 'Problems',
  nothing: 'No problems were found.',
  notMonitored: 'Backups and storages are not monitored.',
  nothingElse: 'No other problems were found.',
  nothingFound: 'No problems were found, but not everything was checked.',
  notChecked: 'Not checked ({count})',
  notCheckedLine: '{subject}: {reason}',
  olderServer: 'This list needs an aggregator of version 0.5.0 or later.',
  showAll: 'Show {count} More',
  showDismissed: 'Show Silenced ({count})',
  showFewer: 'Show Fewer',
  dismiss: 'Silence',
  restore: 'Unsilence',
  dismissedBy: 'Silenced by {user} until {day}.',
  attention: 'Attention',
  notice: 'Notice',
  related: 'Related: {problems}',
});
