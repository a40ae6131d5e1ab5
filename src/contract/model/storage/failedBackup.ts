import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientText } from '../../schemas/lenient.ts';
import { wireName } from '../../wireNames.ts';

/** A backup that failed or had warnings, and has not succeeded since. */
export const failedBackupSchema = lazyObject(() => ({
  upid: z.string(),
  node: z.string(),
  vmid: lenientNumber.describe('The guest, or `null` for a job with several guests.'),
  endMs: z
    .number()
    .describe(
      'When the task ended, in epoch milliseconds. For a failed thaw in a running task, when it started.',
    ),
  status: lenientText.describe("The task's status in Proxmox: `job errors`, `WARNINGS: 1`."),
  hasFailed: z.boolean().catch(true).describe('False when it ended with warnings.'),
  storage: z
    .string()
    .nullable()
    .catch(null)
    .optional()
    .describe('The target storage. `null` if the log does not name it.'),
  warnings: z.array(z.string()).catch([]).optional().describe("The first few warnings in the task's log."),
  guests: z
    .array(
      z.object({ vmid: z.number(), reason: z.string().describe('Why the backup of this guest failed.') }),
    )
    .nullable()
    .catch(null)
    .default(null)
    .describe(
      "The guests whose backup failed and has not succeeded since, with Proxmox's error. `null` if unknown.",
    ),
  isPruneFailure: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present if the backups were stored, and only removing older ones failed.'),
  isHookFailure: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present if only the failure of the hook script is unresolved.'),
  unthawedVmids: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe(
      'The VMs whose guest agent did not confirm a thaw. If the task also failed, that is a separate entry.',
    ),
  frozenVmid: z
    .number()
    .optional()
    .catch(undefined)
    .describe('The guest that the task froze and did not resume.'),
  isUpperBound: wireName('mayBeFewer', z.boolean().catch(false).default(false)).describe(
    'True if the job aborted before it logged its guests. `guests` then includes the guests of every ' +
      'matching backup job, so fewer may be affected.',
  ),
}));
export type FailedBackup = z.infer<typeof failedBackupSchema>;
