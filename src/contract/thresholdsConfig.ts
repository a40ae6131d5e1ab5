import * as z from 'zod';
import { configSchemaMessages } from './configSchemaMessages.ts';

/** The alarm thresholds in the aggregator's configuration file. */

const invalidPercent = { error: configSchemaMessages.invalidPercent() };
// The minimum rejects a ratio such as 0.9, which would raise an alarm for everything.
const percentSchema = z.number(invalidPercent).min(1, invalidPercent).max(100, invalidPercent);

const usageLevelsConfigSchema = z
  .strictObject({
    /** The usage in percent at which a warning starts. */
    warning: percentSchema.optional(),
    /** The usage in percent at which the alarm turns critical. */
    critical: percentSchema.optional(),
  })
  .refine(({ warning, critical }) => warning === undefined || critical === undefined || warning <= critical, {
    path: ['warning'],
    error: configSchemaMessages.warningAboveCritical(),
  });
export type UsageLevelsConfig = z.infer<typeof usageLevelsConfigSchema>;

const invalidHours = { error: configSchemaMessages.invalidBackupAge() };

/** Alarm thresholds in the configuration file. Omitted values are inherited from the global ones, then the defaults. */
export const thresholdsConfigSchema = z.strictObject({
  storage: usageLevelsConfigSchema.optional(),
  memory: usageLevelsConfigSchema.optional(),
  cpu: usageLevelsConfigSchema.optional(),
  /** The maximum age of the last backup of a guest that is in a backup job. `null` removes an inherited limit. */
  backupAgeHours: z.number(invalidHours).positive(invalidHours).nullable().optional(),
});
export type ThresholdsConfig = z.infer<typeof thresholdsConfigSchema>;
