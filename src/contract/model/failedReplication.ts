import * as z from 'zod';
import { lenientNumber, lenientText } from '../lenient.ts';

/** A replication job whose latest attempts failed. */
export const failedReplicationSchema = z.object({
  /** `105-0`. */
  id: z.string(),
  vmid: z.number(),
  /** The target node. */
  target: z.string(),
  /** The error of the latest attempt. */
  error: lenientText,
  /** The time of the last successful sync, in epoch milliseconds. `null` if there was none. */
  lastSyncMs: lenientNumber,
});
export type FailedReplication = z.infer<typeof failedReplicationSchema>;
