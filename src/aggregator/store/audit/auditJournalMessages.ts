import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts that the audit journal records or returns from verification. */
export const auditJournalMessages = defineMessages('auditJournal', {
  storeRejected: 'The store rejected the change.',
  rowsMissing: 'Rows {first} to {last} are missing before row {row}.',
  brokenLink: 'Row {row} does not link to the previous row.',
  rowModified: 'Row {row} was modified.',
  intactUpTo: 'The audit journal is intact up to row {row}. Compare it with an export or a backup.',
});
