import { defineMessages } from '../../base/messageCatalog.ts';

/** States of a backup job. */
export const backupStateMessages = defineMessages('backupState', {
  ok: 'OK',
  okExplanation: 'The job is running on schedule, and its last run succeeded.',
  running: 'Running',
  runningExplanation: 'The job is running.',
  notRun: 'Not run yet',
  notRunExplanation: 'This job has no recorded backups, and no missed runs were detected.',
  noGuests: 'No guests',
  noGuestsExplanation: 'This job does not include any guests that are visible to the API token.',
  disabled: 'Disabled',
  disabledExplanation: 'The job is disabled or has no future runs scheduled.',
  failed: 'Failed',
  failedExplanation: 'A backup failed, and no later backup has succeeded.',
  failedWithError: 'The backup failed with "{error}".',
  stalled: 'Stalled',
  stalledExplanation: 'A backup has been running for too long and is blocking all other backups on its node.',
  missed: 'Missed',
  missedExplanation: 'A scheduled run did not start.',
  missing: 'Backup missing',
  missingExplanation: 'The job succeeded, but its backup is no longer on the storage.',
  unknown: 'Unknown',
  unknownExplanation: 'The state of the job was not reported.',
});
