import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientText } from '../../schemas/lenient.ts';

/** A replication job whose latest attempts failed. */
export const failedReplicationSchema = lazyObject(() => ({
  id: z.string().describe('`105-0`.'),
  vmid: z.number(),
  target: z.string().describe('The target node.'),
  error: lenientText.describe('The error of the latest attempt.'),
  lastSyncMs: lenientNumber.describe(
    'The time of the last successful sync, in epoch milliseconds. `null` if there was none.',
  ),
}));
