import * as z from 'zod';
import { lenientNumber, lenientText } from '../lenient.ts';

/** A backup that did not end well, and was not repeated with success since. */
export const failedBackupSchema = z.object({
  upid: z.string(),
  node: z.string(),
  /** Guest that it was of; `null` for a job over several. */
  vmid: lenientNumber,
  endMs: z.number(),
  /** Proxmox's own word: `job errors`, `WARNINGS: 1`. */
  status: lenientText,
  /** False when it ended with warnings. */
  hasFailed: z.boolean().catch(true),
  /** Additive, of a job: the guests that it failed for and that have no backup since, with Proxmox's reason; `null` when not known. */
  guests: z
    .array(z.object({ vmid: z.number(), reason: z.string() }))
    .nullable()
    .catch(null)
    .default(null),
  /** Additive: it broke off before it named its guests, and `guests` are those of every job that it may have been. */
  mayBeFewer: z.boolean().catch(false).default(false),
});
export type FailedBackup = z.infer<typeof failedBackupSchema>;
