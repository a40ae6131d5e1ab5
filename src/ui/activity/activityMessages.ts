import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the Activity view and the audit journal. */
export const activityMessages = defineMessages('activity', {
  empty: 'Runs and long-running tasks appear here.',
  connectionUnavailable: '{connection}: activity not checked',
  refreshHint: 'Refresh to try again.',
  applyRun: 'Apply {count} {count:change|changes} to {cluster}',
  operationRun: '{operation} on {cluster}',
  byActor: 'by {actor}',

  journal: 'Audit journal',
  journalCount: 'Last {count} {count:action|actions}',
  journalExplanation: 'Actions recorded by the server, and who performed them.',
  unknownAction: 'Unknown action',
  actionWithSnapshot: '{action} to {snapshot}',

  succeeded: 'Completed',
  succeededExplanation: 'The action succeeded.',
  failed: 'Failed',
  failedExplanation: 'The action was attempted and failed.',
  rejected: 'Rejected',
  rejectedExplanation: 'The server rejected the action. No changes were made.',
  skipped: 'Skipped',
  skippedExplanation: 'No changes were needed.',
  outcomeUnknown: 'Outcome unknown',
  outcomeUnknownExplanation: 'The action may have been performed. Check the guest.',
  incomplete: 'Incomplete',
  incompleteExplanation: 'The action was started, but its result was never recorded.',
  resultNotReported: 'The server did not report the result.',

  journalHeader: 'Audit journal of {connection}, newest entries first. Times are in UTC.',
  journalCommands:
    'In History, Verify Journal checks for changed or deleted entries, and Export Journal saves all entries.',
  journalEmpty: 'This server has not recorded any actions yet.',
  journalTruncated: 'Older entries are not shown. Select Export Journal in History to get all entries.',
  timeNotReported: 'Time not checked',

  approvalsTitle: 'Approvals',
  entryColumn: 'Entry',
  detailsColumn: 'Details',
  pause: 'Pause',
  resume: 'Resume',
  cancelRemaining: 'Cancel Remaining Steps',
  openJournal: 'Open Journal',
  verifyJournal: 'Verify Journal',
  exportJournal: 'Export Journal…',
});
