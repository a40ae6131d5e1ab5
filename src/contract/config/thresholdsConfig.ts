import * as z from 'zod';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { configSchemaMessages } from './configSchemaMessages.ts';

/** The alarm thresholds in the aggregator's configuration file. */

const invalidPercent = { error: configSchemaMessages.invalidPercent() };
// The minimum rejects a ratio such as 0.9, which would raise an alarm for everything.
const percentSchema = z.number(invalidPercent).min(1, invalidPercent).max(100, invalidPercent);

const usageLevelsConfigSchema = z
  .strictObject({
    warning: percentSchema.optional().describe('The usage in percent at which a warning starts.'),
    critical: percentSchema.optional().describe('The usage in percent at which the alarm turns critical.'),
  })
  .refine(({ warning, critical }) => warning === undefined || critical === undefined || warning <= critical, {
    path: ['warning'],
    error: configSchemaMessages.warningAboveCritical(),
  });
export type UsageLevelsConfig = z.infer<typeof usageLevelsConfigSchema>;

const invalidHours = { error: configSchemaMessages.invalidBackupAge() };

const invalidInterval = { error: configSchemaMessages.invalidCheckInterval() };
const intervalSchema = z.int(invalidInterval).min(0, invalidInterval).max(10_000, invalidInterval);

const nodeThresholdsSchema = lazyStrictObject(() => ({
  storage: usageLevelsConfigSchema
    .optional()
    .describe(
      'Usage of a storage. For one node, it applies to the local storages. Default: warning 90, critical 95.',
    ),
  memory: usageLevelsConfigSchema
    .optional()
    .describe('Memory usage of a node, for two minutes. Default: critical 95.'),
  cpu: usageLevelsConfigSchema
    .optional()
    .describe('CPU usage of a node, for two minutes. Default: warning 95, never critical.'),
  systemDisk: usageLevelsConfigSchema
    .optional()
    .describe("Usage of a node's root file system. Default: the levels of `storage`."),
  smartIntervalHours: intervalSchema
    .optional()
    .describe('Hours between SMART reads, which wake sleeping disks. 0 turns them off. Default: `1`.'),
}));

const guestThresholdsSchema = lazyStrictObject(() => ({
  guestDisk: usageLevelsConfigSchema
    .optional()
    .describe('Usage of each file system of a guest. Default: warning 90, critical 95.'),
  ignoredMountPoints: z
    .array(z.string().min(1))
    .optional()
    .describe(
      'Mount points in a guest that raise no alarm, such as `/srv/video` or `D:`. They are added to the inherited ones.',
    ),
  guestAgentIntervalMinutes: intervalSchema
    .optional()
    .describe(
      "Minutes between reads of a VM's file systems through its guest agent. 0 turns them off. Default: `15`.",
    ),
  backupAgeHours: z
    .number(invalidHours)
    .positive(invalidHours)
    .nullable()
    .optional()
    .describe(
      "Maximum age of the last backup of a guest that is in a backup job. `null` removes an inherited limit. Default: only the job's schedule counts.",
    ),
}));

/** Alarm thresholds in the configuration file. Omitted values are inherited from the global ones, then the defaults. */
export const thresholdsConfigSchema = lazyStrictObject(() => ({
  ...nodeThresholdsSchema.shape,
  ...guestThresholdsSchema.shape,
  hiddenRetentionDays: intervalSchema
    .optional()
    .describe(
      'Days after which a guest or storage that the token can no longer see is treated as deleted, which ends its alarms. Default: `30`.',
    ),
  nodes: z.record(z.string().min(1), nodeThresholdsSchema).optional().describe('Overrides by node name.'),
  storages: z
    .record(z.string().min(1), usageLevelsConfigSchema)
    .optional()
    .describe('Overrides by storage name. They take precedence over those of a node.'),
  tags: z
    .record(z.string().min(1), guestThresholdsSchema)
    .optional()
    .describe('Overrides by guest tag. If several match, later ones take precedence.'),
  guests: z
    .record(z.string().regex(/^[1-9]\d*$/), guestThresholdsSchema)
    .optional()
    .describe('Overrides by VMID. They take precedence over those of a tag.'),
}));
export type ThresholdsConfig = z.infer<typeof thresholdsConfigSchema>;
