import * as z from 'zod';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText } from '../schemas/lenient.ts';
import { fleetErrorSchema } from './fleetError.ts';
import { maxNodeRows } from './nodeDetail.ts';

/** A node's system journal at a moment. */

/** The privilege that reading a journal needs on `/nodes/{node}`. */
export const journalPrivilege = 'Sys.Syslog';
export const defaultJournalLines = 300;
/** How far the lines after the moment reach. */
export const secondsAfterMoment = 60;
/** The start of the year 2200. */
export const maxJournalTimeMs = 7_258_118_400_000;

/** Query of `GET /fleet/clusters/{cluster}/nodes/{node}/journal`. */
export const nodeJournalQuerySchema = lazyStrictObject(() => ({
  at: z.coerce
    .number()
    .int()
    .min(1)
    .max(maxJournalTimeMs)
    .optional()
    .describe("The moment, in epoch milliseconds on the node's clock. Default: the end of the journal."),
  lines: z.coerce
    .number()
    .int()
    .min(1)
    .max(maxNodeRows)
    .optional()
    .describe(`The maximum number of lines on each side of the moment. Default: ${defaultJournalLines}.`),
}));

const lineSchema = lazyObject(() => ({
  atMs: lenientNumber.describe('In epoch milliseconds; `null` for the line `-- Reboot --`.'),
  text: z.string().describe("The line, with the node's local time. Recognizable secrets are redacted."),
}));

/** Body of `GET /fleet/clusters/{cluster}/nodes/{node}/journal`. */
export const nodeJournalSchema = lazyObject(() => ({
  serverTimeMs: z.number(),
  cluster: z.string(),
  node: z.string(),
  atMs: lenientNumber.describe('The requested moment.'),
  utcOffsetMinutes: lenientNumber.describe('The time zone of the times within the lines.'),
  before: lenientRows(lineSchema).describe(
    'The lines up to and including the second of the moment, oldest first.',
  ),
  after: lenientRows(lineSchema).describe(`The lines of the next ${secondsAfterMoment}s, oldest first.`),
  hasEarlier: z.boolean().catch(false).describe('Whether the journal may have earlier lines.'),
  hasGap: z.boolean().catch(false).describe('Whether lines between `before` and `after` may be omitted.'),
  error: fleetErrorSchema.nullable().catch(null).default(null).describe('Why the journal could not be read.'),
  missingPrivilege: lenientText.describe(
    'The privilege to grant on `/nodes`, if Proxmox denied the request.',
  ),
}));
export type NodeJournal = z.infer<typeof nodeJournalSchema>;
