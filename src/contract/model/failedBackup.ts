import * as z from 'zod';
import { lenientNumber, lenientText } from '../lenient.ts';
import { wireName } from '../wireNames.ts';

/** A backup that failed or had warnings, and has not succeeded since. */
export const failedBackupSchema = z.object({
  upid: z.string(),
  node: z.string(),
  /** The guest, or `null` for a job with several guests. */
  vmid: lenientNumber,
  endMs: z.number(),
  /** The task's status in Proxmox: `job errors`, `WARNINGS: 1`. */
  status: lenientText,
  /** False when it ended with warnings. */
  hasFailed: z.boolean().catch(true),
  /** The target storage. `null` if the log does not name it. */
  storage: z.string().nullable().catch(null).optional(),
  /** The first few warnings in the task's log. */
  warnings: z.array(z.string()).catch([]).optional(),
  /** The guests whose backup failed and has not succeeded since, with Proxmox's error. `null` if unknown. */
  guests: z
    .array(z.object({ vmid: z.number(), reason: z.string() }))
    .nullable()
    .catch(null)
    .default(null),
  /**
   * True if the job aborted before it logged its guests. `guests` then includes the guests of every matching backup
   * job, so fewer may be affected.
   */
  isUpperBound: wireName('mayBeFewer', z.boolean().catch(false).default(false)),
});
export type FailedBackup = z.infer<typeof failedBackupSchema>;
