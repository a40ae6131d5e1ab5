import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts about a node's system journal. */
export const nodeJournalMessages = defineMessages('nodeJournal', {
  open: 'Open System Log',
  openAt: 'Open the system log of {node} at {time}',
  openAtThisTime: "Open the node's system log at this time",
  name: '{node} system log.log',
  nameWithTime: '{node} system log {time}.log',
  header: 'System log of {node} in {cluster}.',
  zone: "The times are the node's, in {zone}.",
  moment: '---- {time} ----',
  earlierOmitted: 'Earlier lines are not shown.',
  gap: 'The node logged too many lines in the next {seconds}s. Only the last ones are shown.',
  nothingBefore: 'The journal has no lines before this time.',
  nothingAfter: 'Nothing was logged in the next {seconds}s.',
  empty: 'The system log is empty.',
  needsPrivilege: 'To see what {node} logged, grant the token {privilege} on /nodes.',
  failed: 'The system log of {node} could not be read: {error}',
  invalidTime:
    '"{text}" is not a time. Use a form such as "14:05", "2026-03-01 14:05:30" or "2h" for two hours ago.',
});
