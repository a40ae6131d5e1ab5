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
