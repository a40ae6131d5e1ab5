import { defineMessages } from '../../base/messageCatalog.ts';

/** States of a backup job. */
export const backupStateMessages = defineMessages('backupState', {
  ok: 'OK',
  okExplanation: 'The job runs as scheduled, and its last run succeeded.',
  running: 'Running',
  runningExplanation: 'The job is running.',
  notRun: 'No run yet',
  notRunExplanation: 'No backup by this job is on record, and none is known to have been missed.',
  disabled: 'Disabled',
  disabledExplanation: 'The job is disabled, or its schedule never triggers again.',
  failed: 'Failed',
  failedExplanation: 'A backup failed and has not succeeded since.',
  failedWithError: 'The backup failed with "{error}".',
  hanging: 'Hanging',
  hangingExplanation: 'A backup has been running for too long, and blocks all other backups on its node.',
  missed: 'Missed',
  missedExplanation: 'A scheduled run did not start.',
  missing: 'Backup missing',
  missingExplanation: 'The job succeeded, but its backup is no longer on the storage.',
  unknown: 'Unknown',
  unknownExplanation: 'The state of the job was not reported.',
});
