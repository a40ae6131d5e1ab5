import * as z from 'zod';
import { jobChangeSchema, retentionSummarySchema } from '../../../contract/intent/jobChange.ts';
import { lazyObject } from '../../../contract/schemas/lazyObject.ts';

/** What a request stores about the change of a backup job. */
export const requestedJobChangeSchema = lazyObject(() => ({
  change: jobChangeSchema,
  summary: retentionSummarySchema,
  /** The settings that the job has once the change is made. */
  expected: z.string(),
  /** For each guest and place, the time of each unprotected backup, and when the preview removes it. In epoch seconds. */
  removals: z.record(z.string(), z.record(z.string(), z.number().nullable())),
}));
export type RequestedJobChange = z.infer<typeof requestedJobChangeSchema>;
