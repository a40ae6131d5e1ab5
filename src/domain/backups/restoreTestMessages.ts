import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts for the result of a test restore. */
export const restoreTestMessages = defineMessages('restoreTest', {
  failed: 'Restore failed',
  startFailed: 'Start failed',
  restored: 'Restored',
  started: 'Started',
  agentAnswered: 'Agent answered',
  unknown: 'Not checked',
  tested: 'Tested {backup}.',
  took: 'It took {duration}.',
});
