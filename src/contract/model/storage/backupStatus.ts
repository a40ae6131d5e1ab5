import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../../schemas/lenient.ts';
import { exposedBackupsSchema, prunedBackupsSchema } from './exposedBackups.ts';

/** The backup jobs of a cluster, and whether they run as scheduled. Times are epoch milliseconds. */

/**
 * The states of a job, from worst to best. `missed`: a scheduled run did not start. `missing`: the job's storage has no
 * backup of a guest that was backed up to it. `notRun`: no run is on record, and none was due since the aggregator
 * first saw the job.
 */
export const backupJobStates = [
  'failed',
  'stalled',
  'missed',
  'missing',
  'unknown',
  'notRun',
  'running',
  'ok',
  'disabled',
] as const;
export type BackupJobState = (typeof backupJobStates)[number];
export const backupJobStateSchema = openEnum([
  'failed',
  'stalled',
  'missed',
  'missing',
  'notRun',
  'running',
  'ok',
  'disabled',
]);

const vmids = z.array(z.number()).catch([]).default([]);

export const backupJobSchema = lazyObject(() => ({
  id: z.string().describe('The ID of the job in Proxmox.'),
  comment: lenientText,
  schedule: lenientText.describe('Its calendar event.'),
  storage: lenientText.describe('The target storage.'),
  retention: z
    .string()
    .optional()
    .catch(undefined)
    .describe(
      'Its own retention, or that of its storage. Absent if neither is known to have one. Since 0.9.0.',
    ),
  definition: z
    .string()
    .optional()
    .catch(undefined)
    .describe('Its main settings and guests, as History shows them.'),
  node: z.string().optional().catch(undefined).describe('Present if the job runs on only one node.'),
  pool: z.string().optional().catch(undefined).describe('Present if the job selects a pool.'),
  mode: z.string().optional().catch(undefined).describe('Present if the mode is `stop` or `suspend`.'),
  isRootOnly: z.boolean().optional().catch(undefined).describe('Present if only `root` can edit the job.'),
  directory: z
    .string()
    .optional()
    .catch(undefined)
    .describe(
      'Present if the job writes to a directory that is no storage. Its guests then count as in no job.',
    ),
  uncoveredVmids: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe('For a job that is turned off, the first 100 of its guests that are in no enabled job.'),
  state: backupJobStateSchema.describe(
    'The worst result of its own runs for any of its guests. Other backups do not change it.',
  ),
  reason: lenientText.describe('Why the state is unknown for some of its guests.'),
  guestCount: z.number().catch(0).describe('The number of guests that it covers.'),
  testCopyCount: z
    .number()
    .optional()
    .catch(undefined)
    .describe('How many of those are copies from test restores, which the list of guests omits.'),
  lastRunMs: lenientNumber.describe('When the latest run started on any node.'),
  missedVmids: vmids.describe('The guests for which a scheduled run did not start.'),
  missedAtMs: lenientNumber.describe('When the first of the missed runs was due.'),
  isOverrunning: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present if the run was missed because the previous one had not ended.'),
  missingVmids: vmids.describe(
    'The guests that this job has backed up, but whose backups are no longer on its storage.',
  ),
  isStorageChecked: z
    .boolean()
    .catch(false)
    .default(false)
    .describe("Whether the storage's content has been listed, so that `missingVmids` is complete."),
}));
export type BackupJob = z.infer<typeof backupJobSchema>;

/** A stalled backup task, which has been running for too long. It blocks all other backups on its node. */
export const stalledBackupSchema = lazyObject(() => ({
  upid: z.string(),
  node: z.string(),
  startMs: z.number().describe('When the task started, in epoch milliseconds.'),
  vmids: vmids.describe('The guests on the node that are in the task or in an enabled job.'),
  frozenVmid: z.number().optional().catch(undefined).describe('The guest that the task keeps frozen.'),
}));
export type StalledBackup = z.infer<typeof stalledBackupSchema>;

export const backupStatusSchema = lazyObject(() => ({
  jobs: z
    .array(backupJobSchema)
    .nullable()
    .catch(null)
    .default(null)
    .describe('`null` if the jobs could not be read.'),
  stalled: lenientRows(stalledBackupSchema).describe('The backup tasks that have been running for too long.'),
  tooOldVmids: vmids.describe(
    'The guests in an enabled job whose last backup is older than the `backupAgeHours` threshold.',
  ),
  tooOldHours: z
    .number()
    .optional()
    .catch(undefined)
    .describe('The lowest of the limits that those guests exceed. Absent if there are none.'),
  corruptVmids: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe(
      'The guests whose newest backup failed verification. Omitted by older servers, like the next three fields.',
    ),
  unusableVmids: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe('The guests whose newest backup from a job needs another key or contains no disk.'),
  withoutBackupCount: z
    .number()
    .optional()
    .catch(undefined)
    .describe('The number of guests that have no usable backup, without templates.'),
  readFailure: z
    .string()
    .optional()
    .catch(undefined)
    .describe('Why the jobs, their logs or the backups cannot be read, although that should work.'),
  isPending: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe("Set while a guest's result awaits the first list of a storage or its first inspection."),
  uncheckedCount: z
    .number()
    .optional()
    .catch(undefined)
    .describe('The number of guests whose backups could not be listed, without templates.'),
  healthCounts: z
    .record(z.string(), z.number())
    .optional()
    .catch(undefined)
    .describe('The number of guests by `health`, as in `GET /fleet/backups`, without templates.'),
  servers: z
    .array(z.string())
    .optional()
    .catch(undefined)
    .describe("The monitored backup servers that the cluster's storages use. Absent if there are none."),
  oldestSuccessMs: lenientNumber.describe(
    'The earliest of the last successful backup times, across all guests in an enabled job that have a backup.',
  ),
  uncoveredCount: lenientNumber.describe(
    'The number of guests in no enabled job, without templates. `null` if it is unknown.',
  ),
  uncoveredVmids: vmids.describe('Up to 100 of those guests. `GET /fleet/backups` lists all of them.'),
  exposed: z
    .array(exposedBackupsSchema)
    .optional()
    .catch(undefined)
    .describe(
      "Other guests' backups that will be pruned because their VMID is used again. Absent if there are none.",
    ),
  pruned: z
    .array(prunedBackupsSchema)
    .optional()
    .catch(undefined)
    .describe('Such backups that have recently been removed. Absent if there are none.'),
  lostJobVmids: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe('The guests that lost their last enabled job within seven days. Absent if there are none.'),
  isComplete: z
    .boolean()
    .catch(false)
    .default(false)
    .describe('Whether the jobs, and the tasks of every online node, have been read.'),
  unknown: z
    .array(z.string())
    .catch([])
    .default([])
    .describe('What could not be read, as one sentence each.'),
}));
export type BackupStatus = z.infer<typeof backupStatusSchema>;
