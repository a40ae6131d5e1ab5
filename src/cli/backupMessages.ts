import { defineMessages } from '../base/messageCatalog.ts';

/** Help and errors of the `backup` command. */
export const backupMessages = defineMessages('cliBackup', {
  summary: 'back up the store',
  description:
    'Writes a consistent copy of the store and prints its path. You do not need to stop the aggregator. A PostgreSQL store requires pg_dump.',
  outputOption: 'file to create, or a directory in which to create a timestamped file',
  exitCodes:
    'Exit codes:\n  0  the backup is complete\n  1  the store could not be copied\n  2  invalid arguments, configuration or output path',
  outputRequired: '--output PATH is required.',
  outputExists: '{file} already exists and was not overwritten. Choose another path or a directory.',
});
