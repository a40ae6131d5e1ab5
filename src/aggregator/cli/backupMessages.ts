import { defineMessages } from '../../base/messageCatalog.ts';

/** Help and errors of the `backup` command. */
export const backupMessages = defineMessages('cliBackup', {
  summary: 'copy the store',
  description:
    'Writes a consistent copy of the store, and prints its path. The aggregator can be running at the same time. A PostgreSQL store requires pg_dump.',
  outputOption: 'new file, or a directory for a file that is named after the current time',
  exitCodes:
    'Exit codes:\n  0  the backup is complete\n  1  the store could not be copied\n  2  invalid arguments, configuration or output path',
  outputRequired: '--output PATH is required.',
  outputExists: '{file} already exists and was not changed. Choose another path, or a directory.',
});
