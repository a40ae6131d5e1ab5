import { backupJobMessages as messages } from './guest/backupJobMessages.ts';
import { enableBackupJob } from './guest/backupJobs.ts';
import type { OperationTable } from './operationDeclaration.ts';
import { privilegesOn } from './operationDeclaration.ts';
import { validateRetention } from './retention.ts';

/** The operations on a whole backup job. */
export const jobOperations = {
  set_retention: {
    subject: 'job',
    title: messages.setRetention(),
    progressTitle: messages.retentionProgress(),
    command: null,
    cli: { stepOf: 'set-retention' },
    options: {
      job: {
        type: 'text',
        description: messages.jobOption(),
        validate: enableBackupJob.options.job.validate,
      },
      retention: { type: 'text', description: messages.retentionOption(), validate: validateRetention },
    },
    permission: 'manage_jobs',
    requiredPrivileges: ({ nodePath }) => [
      ...privilegesOn('/', 'Sys.Modify'),
      // For a given job, the operation's own checks find the storage.
      ...(nodePath === '/nodes' ? privilegesOn('/storage', 'Datastore.Allocate') : []),
    ],
    preconditions: { quorum: 'always' },
    effects: ({ job, retention }) => [
      { kind: 'changeRetention', job: String(job), retention: String(retention) },
    ],
  },
} as const satisfies OperationTable;
