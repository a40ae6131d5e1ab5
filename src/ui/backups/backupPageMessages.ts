import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the Backups page and its exports. */
export const backupPageMessages = defineMessages('backupPage', {
  title: 'Backups',
  loading: 'Checking backups…',
  loadFailed: 'The backups of {cluster} could not be loaded.',
  incomplete: '{summary} (partly checked)',
  lastKnown: '{cluster} cannot be read. Its guests are shown as of {time}.',
  clusterGap: '{cluster}: {reason}',
  filter: 'Filter by guest, result or place',
  noGuests: 'No guests match.',
  showMore: 'Show {count} More',
  showAll: 'Open Backups Page',
  whatIf: 'What If…',
  export: 'Export',
  exportCsv: 'CSV…',
  saveReport: 'Printable Report…',
  exportTitle: 'Export Backups',
  csvSaved: 'Saved {file}.',
  reportSaved: 'Saved {file}. Open it in a browser to print it.',
  unmonitored:
    'Backup server {addresses} is not monitored, so its jobs and off-site copies are not shown. Run "Proxbox: Add Backup Server…" for a direct connection, or "proxbox-aggregator add-backup-server" on the aggregator.',

  result: 'Result',
  lastTest: 'Last test restore',
  testDuration: 'took {duration}',
  notTested: 'Not tested',
  newest: 'Newest usable',
  days: 'Last 30 days',
  copies: 'Copies',
  excludedDisks: 'Excluded disks',
  problems: 'Problems',
  templateNotCounted: 'Template, not in the totals',
  excludes: 'Excludes {disks}',
  excludesExplanation: 'Backups do not contain these disks.',
  daysLabel: 'Usable backups on {count} of the last {total} days',
  dayVerified: '{day}: verified backup',
  dayUsable: '{day}: usable backup',
  dayUnusable: '{day}: no usable backup',
  dayUnknown: '{day}: not checked',
  dayEmpty: '{day}: no backup, or pruned',
  legend:
    'In the last 30 days, a tall bar is a verified backup and a short bar an unverified one. A triangle is an unusable backup.',
  copyLine: '{place}: {state}',

  withExcluded: 'With excluded disks',

  servers: 'Backup Servers',
  datastore: 'Datastore',
  usage: 'Used',
  usageOf: '{percent} of {size}',
  fullAt: 'Full on {day}',
  jobs: 'Jobs',
  version: 'Version {version}',
  lastRead: 'Last read {time}',

  reportTitle: 'Backup report, {date}',
  reportCreated: 'Created on {date} at {time} ({zone}). Times are in the same zone.',
  reportLimits:
    'A usable backup is listed, finished and not known to be damaged. Only a test restore proves that a guest starts from it.',
  reportLegend: 'Days, oldest first: V verified, U usable, X unusable, ? not known, - none.',
  sharedReason: 'Next {count} guests: {reason}',
});
