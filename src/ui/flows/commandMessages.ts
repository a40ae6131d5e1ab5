import { defineMessages } from '../../base/messageCatalog.ts';

/** Prompts and results of the general commands: views, rows, predictions, exports and the audit journal. */
export const commandMessages = defineMessages('command', {
  selectObjectToOpen: 'Select a guest or node to open in Proxmox',
  selectClusterToSummarize: 'Select a cluster to copy its summary',
  searchPlaceholder:
    'Type a name, ID, IP address, or an action such as "reboot web-1". Filters: tag:db node:pve2 is:down (! negates)',
  notInNetBox: 'This object is not in NetBox yet. Review the differences, then update NetBox.',
  noWebUiForSimulatedCluster: 'This cluster is simulated and has no Proxmox web interface.',
  proxmoxAddressUnknown:
    'Cannot open Proxmox because the aggregator does not report the addresses of its nodes.',
  refreshFailed: '{name} could not be refreshed. {reason} {nextStep}',

  filterTitle: 'Filter Clusters',
  filterPlaceholder: 'Type to filter rows',
  filterProblemsOnly: 'Problems only',
  filterHaOnly: 'HA-managed guests only',
  filterShowTemplates: 'Show templates',

  snapshotsNotReported: 'The snapshots of {guest} could not be read. Open the guest page for details.',
  noSnapshotsToCompare: '{guest} has no snapshots to compare.',
  selectFirstSnapshot: 'Select a snapshot of {guest} to compare',
  selectSecondSnapshot: 'Select a version to compare with {snapshot}',
  currentConfigLabel: 'Now',
  currentConfigDescription: 'Current configuration',

  selectMaintenanceNode: 'Select a node to check for maintenance readiness',

  overviewLink: 'Overview',
  alarmsLink: 'Alarms',
  guestsLink: 'Guests',
  backupsLink: 'Backups',
  capacityLink: 'Capacity',
  updatesLink: 'Updates',
  historyLink: 'History',
  exportButton: 'Export',
  selectTimelineCluster: 'Select a cluster to export its history',
  selectTimelineServer: 'Select a server to export its history',
  noEventTypes: 'There is nothing to export. Select at least one event type.',
  exportTimelineTitle: 'Export History of {name}',
  exportingTimeline: 'Exporting the history of {name}',
  timelineSaved: 'The history of {name} was saved as {file}.',

  selectJournalToOpen: 'Select a server to open its audit journal',
  selectJournalToExport: 'Select a server to export its audit journal',
  noJournalServer: 'No connected server has an audit journal. Connect to an aggregator that has a store.',
  exportJournalTitle: 'Export Audit Journal of {name}',
  exportingJournal: 'Exporting the audit journal of {name}',
  journalSaved: 'The audit journal of {name} was saved as {file}.',
  journalIntact: 'The audit journal of {name} is intact ({count} {count:entry|entries}).',
  journalIntactWithoutCount: 'The audit journal of {name} is intact.',
  journalModified: 'The audit journal of {name} has been modified. {details}',
  journalModifiedLocationUnknown: 'The server did not report which entry is affected.',
});

/** Prompts of the pickers that commands show when they are run without a row. */
export const pickerMessages = defineMessages('picker', {
  selectClusterToOpen: 'Select a cluster to open',
  selectStorageToFree: 'Select the storage on which to free space',
  selectGuestToOpen: 'Select a guest to open',
  selectGuestToExplain: 'Select a guest to explain its placement',
  selectGuestToRollBack: 'Select a guest to roll back',
  selectGuestToCompare: 'Select the guest whose snapshots you want to compare',
  selectGuestToRecover: 'Select a guest to recover',
  selectGuestToChange: 'Select a guest to change',
  selectGuestToUnlock: 'Select a guest to unlock',
  nodeUnknown: 'Cannot reveal the node because Proxmox did not report which node the guest is on.',
  groupByTitle: 'Group Guests By',
  groupByPlaceholder: 'Select how to group the guests of each cluster',
  selectGuestToDelete: 'Select a guest to delete',
});

/** Titles and placeholder contents of the extension's read-only documents. */
export const virtualDocumentMessages = defineMessages('virtualDocument', {
  connectionDisabled: 'This connection is disabled. Enable it and open this document again.',
  requestComparisonTitle: 'Approval request {id}: at request time ↔ now',
  configNotReported: 'Proxmox did not return the configuration. Run the comparison again.',
  clusterUnavailable: 'This cluster is unavailable because its connection is disabled or was removed.',
  netboxNotCompared: 'NetBox has not been compared with Proxmox yet.',
  expired: 'This text is no longer available. Run the command again.',
});
