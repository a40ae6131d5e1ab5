import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the Overview's list of what needs attention. */
export const attentionListMessages = defineMessages('attentionList', {
  title: 'Needs attention',
  problem: 'Problem',
  checking: 'Checking storage growth, backups, failure tolerance, snapshots and reboots…',
  nothing: 'Nothing needs attention.',
  nothingElse: 'Nothing else needs attention.',
  nothingFound: 'Nothing was found, but some checks are incomplete.',
  notChecked: 'Not checked ({count})',
  notCheckedLine: '{subject}: {reason}',
  olderServer: 'This list needs an aggregator of version 0.5.0 or later.',
  showAll: 'Show All ({count})',
  showDismissed: 'Show Dismissed ({count})',
  showFewer: 'Show Fewer',
  dismiss: 'Dismiss',
  restore: 'Restore',
  dismissedBy: 'Dismissed by {user} until {day}.',
  showStorage: 'Show Storage',
  showGuests: 'Show Guests',
  showBackups: 'Show Backups',
  showSnapshots: 'Show Snapshots',
  showUpdates: 'Show Updates',
  whatIf: 'What If',
  showCluster: 'Show Cluster',
});
