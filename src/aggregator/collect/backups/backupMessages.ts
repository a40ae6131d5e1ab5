import { defineMessages } from '../../../base/messageCatalog.ts';

/** Messages that explain why a guest's backup status could not be fully determined. */
export const backupMessages = defineMessages('backupCoverage', {
  jobsNotLoaded: 'The backup jobs have not been loaded yet.',
  clusterUnreadable: 'The cluster could not be queried: {reason}',
  jobsUnreadable: 'The backup jobs could not be read: {reason}',
  tasksUnreadable: 'The backup tasks of {node} could not be read: {reason}',
  tasksNotLoaded: 'The backup tasks on {node} have not been loaded yet.',
  tasksHidden: 'The backup tasks of {node} are not visible. Grant Sys.Audit on /nodes/{node}.',
  nodeOffline: '{node} is offline or unreachable, so its backup tasks cannot be read.',
  logUnreadable: 'The log of a recent backup task on {node} could not be read.',
  timeZoneUnknown: 'The time zone of {node} could not be read: {reason}',
  scheduleUnknown: 'The schedule "{schedule}" of backup job {job} could not be interpreted.',
  storageDisabled: 'Storage {storage} is disabled. The next run will fail unless it is enabled.',
  poolHidden: 'The members of pool {pool} are not visible. Grant Pool.Audit on /pool/{pool}.',
  guestsHidden: 'Some guests are not visible. Grant VM.Audit on /vms.',
  contentHidden:
    'Backups on {storage} are not visible. Listing them requires Datastore.AllocateSpace on the storage and VM.Backup on the guest.',
  contentUnreadable: 'The backups on {storage} could not be listed: {reason}',
  contentNotLoaded: 'The backups on {storage} have not been listed yet.',
  storageUnavailable: 'Storage {storage} is unavailable or not visible.',
  privilegesUnknown:
    "No backups are listed on {storage}, but they may be hidden. The API token's privileges could not be checked.",
  notCompared: 'The backups cannot be compared with the guest now.',
  notCheckedAgain:
    'Its backups had a problem before the aggregator restarted, and have not been checked again.',
  configNotLoaded: "The guest's configuration has not been loaded yet.",
  snapshotsUnreadable: 'The snapshots could not be read: {reason}',
});
