import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';

/** The schema of the alarm thresholds that apply to a cluster. */

/** The usage in percent at which a warning and a critical alarm start. `critical: null` means never. */
const usageLevelsSchema = z.object({
  warning: z.number().describe('The usage in percent that raises a warning.'),
  critical: z.number().nullable().describe('The usage in percent that is critical; `null` for never.'),
});
export type UsageLevels = z.infer<typeof usageLevelsSchema>;

/** The alarm thresholds that apply to one cluster. */
export const thresholdsSchema = lazyObject(() => ({
  storage: usageLevelsSchema.describe('The levels for storage usage.'),
  memory: usageLevelsSchema.describe('The levels for memory usage.'),
  cpu: usageLevelsSchema.describe('The levels for CPU usage.'),
  backupAgeHours: z
    .number()
    .nullable()
    .describe(
      "The maximum age of the last backup of a guest that is in a backup job. `null`: only the job's schedule counts.",
    ),
}));
export type Thresholds = z.infer<typeof thresholdsSchema>;

/**
 * The levels that currently apply to one node or storage, where they differ from its cluster's. They include
 * overrides, and a level that was reached is lowered until the usage has clearly dropped.
 */
export const effectiveLevelsSchema = z
  .object({
    cpu: usageLevelsSchema.describe('The levels for CPU usage.'),
    memory: usageLevelsSchema.describe('The levels for memory usage.'),
    storage: usageLevelsSchema.describe('The levels for storage usage.'),
    metadata: usageLevelsSchema.describe('The levels for thin pool metadata.'),
    systemDisk: usageLevelsSchema.describe('The levels for the root file system.'),
  })
  .partial();
export type EffectiveLevels = z.infer<typeof effectiveLevelsSchema>;
