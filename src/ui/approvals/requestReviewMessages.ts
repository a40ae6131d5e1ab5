import { defineFindings, losesData, outage, weakens } from '../../contract/operate/findingCatalog.ts';

/** Texts of the page that confirms a request. The buttons are named after the actions. */
export const requestReviewMessages = defineFindings('requestReview', {
  destroy: 'Delete Guest',
  rollback: 'Roll Back',
  restore: 'Overwrite Guest',
  remove_replication: 'Delete Replica',
  repair_replication: 'Delete Replica',
  delete_volumes: 'Delete Volumes',
  delete_copies: 'Delete Copies',
  set_retention: 'Apply Retention',
  confirm_guest: 'Confirm Guest',
  unknown: 'Execute Request',
  approve: 'Approve Request',
  applyAndDelete: 'Apply and Delete',
  onCluster: 'On {cluster}',
  toSnapshot: 'On {cluster}, to the snapshot {snapshot}',
  formerGuest: 'The former {guest}',
  shutsDownFirst: outage('Downtime', 'Will be shut down first'),
  disksExcluded: weakens('Not in backups', '{disks}'),
  volume: losesData('{category}', '{name} ({size}) will be deleted'),
  backups: losesData('Backups', '{count} {count:backup|backups} of {size} will be deleted'),
  doubt: losesData('Owner', 'Its guest may still need these backups'),
  testCopy: losesData('Test copy', 'The test copy will be deleted'),
});
