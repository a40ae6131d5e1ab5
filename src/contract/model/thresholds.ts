import * as z from 'zod';

/** The schema of the alarm thresholds that apply to a cluster. */

/** The usage in percent at which a warning and a critical alarm start. `critical: null` means never. */
const usageLevelsSchema = z.object({ warning: z.number(), critical: z.number().nullable() });
export type UsageLevels = z.infer<typeof usageLevelsSchema>;

/** The alarm thresholds that apply to one cluster. */
export const thresholdsSchema = z.object({
  storage: usageLevelsSchema,
  memory: usageLevelsSchema,
  cpu: usageLevelsSchema,
  /** The maximum age of the last backup of a guest that is in a backup job. `null`: only the job's schedule counts. */
  backupAgeHours: z.number().nullable(),
});
export type Thresholds = z.infer<typeof thresholdsSchema>;

/**
 * The levels that currently apply to one node or storage, where they differ from its cluster's. They include
 * overrides, and a level that was reached is lowered until the usage has clearly dropped.
 */
export const effectiveLevelsSchema = z
  .object({
    cpu: usageLevelsSchema,
    memory: usageLevelsSchema,
    storage: usageLevelsSchema,
    metadata: usageLevelsSchema,
    systemDisk: usageLevelsSchema,
  })
  .partial();
export type EffectiveLevels = z.infer<typeof effectiveLevelsSchema>;
