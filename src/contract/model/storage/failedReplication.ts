import * as z from 'zod';
import { plainText } from '../../../base/text.ts';
import { lenientNumber, lenientText } from '../../lenient.ts';

/** A replication job whose latest attempts failed. */
export const failedReplicationSchema = z.object({
  id: z.string().describe('`105-0`.'),
  vmid: z.number(),
  target: z.string().describe('The target node.'),
  error: lenientText.describe('The error of the latest attempt.'),
  lastSyncMs: lenientNumber.describe(
    'The time of the last successful sync, in epoch milliseconds. `null` if there was none.',
  ),
});
export type FailedReplication = z.infer<typeof failedReplicationSchema>;

/** Returns a job's error on one line, without the options of `ssh`. A long one loses its middle, because the cause is last. */
export function formatReplicationError(error: string): string {
  const line = error
    .replace(/ -e none| -o '[^']{0,200}'/g, '')
    .trim()
    .replace(/\.?\r?\n/g, '. ');
  return plainText(line.length > 300 ? `${line.slice(0, 120)} … ${line.slice(-170)}` : line);
}
