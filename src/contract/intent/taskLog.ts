import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';
import { intentValidationMessages } from './intentValidationMessages.ts';

/** Schemas of Proxmox task IDs and task logs. */

/** A Proxmox task ID: `UPID:node:pid:pstart:starttime:type:id:user:`, with hexadecimal numbers. */
export const upidSchema = z
  .string()
  .max(255)
  .regex(
    /^UPID:[A-Za-z0-9][A-Za-z0-9.-]{0,62}:[0-9A-Fa-f]{1,9}:[0-9A-Fa-f]{1,9}:[0-9A-Fa-f]{1,9}:[A-Za-z0-9_-]{1,40}:[A-Za-z0-9_.~-]{0,120}:[A-Za-z0-9_.@!+-]{1,130}:$/,
    intentValidationMessages.invalidUpid(),
  );

/** The log of a Proxmox task, with secrets removed. */
export const taskLogSchema = lazyObject(() => ({
  cluster: lenientText,
  upid: lenientText,
  /** `unknown` when the log could be read but the task status could not. */
  state: openEnum(['running', 'stopped']),
  /** `OK`, `WARNINGS: n` or the error message; `null` while the task runs or when not reported. */
  exit_status: lenientText,
  advice: z
    .string()
    .optional()
    .catch(undefined)
    .describe('What to do, if the task has failed with a common error.'),
  /** Seconds since the epoch, by the aggregator's clock. */
  read_at: lenientNumber,
  /** Oldest first. */
  lines: z.array(z.string()).catch([]),
  /** Which part is omitted because the log is too long for one reply or could not be read in time. */
  omittedPart: wireName('left_out', openEnum(['none', 'beginning', 'end'])),
}));
export type TaskLog = z.infer<typeof taskLogSchema>;
