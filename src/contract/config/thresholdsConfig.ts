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

const invalidInterval = { error: configSchemaMessages.invalidCheckInterval() };
const intervalSchema = z.int(invalidInterval).min(0, invalidInterval).max(10_000, invalidInterval);

const nodeThresholdsSchema = z.strictObject({
  /** For one node, it applies to the local storages. */
  storage: usageLevelsConfigSchema.optional(),
  memory: usageLevelsConfigSchema.optional(),
  cpu: usageLevelsConfigSchema.optional(),
  /** The node's root file system. Default: the levels of `storage`. */
  systemDisk: usageLevelsConfigSchema.optional(),
  /** How often SMART data is read, which wakes sleeping disks. 0 turns it off. */
  smartIntervalHours: intervalSchema.optional(),
});

const guestThresholdsSchema = z.strictObject({
  /** The root disk of a container, and the file systems of a VM. */
  guestDisk: usageLevelsConfigSchema.optional(),
  /** How often a VM's file systems are read through its guest agent. 0 turns it off. */
  guestAgentIntervalMinutes: intervalSchema.optional(),
  /** The maximum age of the last backup of a guest that is in a backup job. `null` removes an inherited limit. */
  backupAgeHours: z.number(invalidHours).positive(invalidHours).nullable().optional(),
});

/** Alarm thresholds in the configuration file. Omitted values are inherited from the global ones, then the defaults. */
export const thresholdsConfigSchema = z.strictObject({
  ...nodeThresholdsSchema.shape,
  ...guestThresholdsSchema.shape,
  /** Overrides by node name. */
  nodes: z.record(z.string().min(1), nodeThresholdsSchema).optional(),
  /** Overrides by storage name. They take precedence over those of a node. */
  storages: z.record(z.string().min(1), usageLevelsConfigSchema).optional(),
  /** Overrides by guest tag. If several match, later ones take precedence. */
  tags: z.record(z.string().min(1), guestThresholdsSchema).optional(),
  /** Overrides by VMID. They take precedence over those of a tag. */
  guests: z.record(z.string().regex(/^[1-9]\d*$/), guestThresholdsSchema).optional(),
});
export type ThresholdsConfig = z.infer<typeof thresholdsConfigSchema>;
