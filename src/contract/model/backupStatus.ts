import * as z from 'zod';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../lenient.ts';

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

export const backupJobSchema = z.object({
  id: z.string(),
  comment: lenientText,
  schedule: lenientText,
  storage: lenientText,
  /** The worst state that the job has for any of its guests. */
  state: backupJobStateSchema,
  /** Why the state is unknown for some of its guests. */
  reason: lenientText,
  guestCount: z.number().catch(0),
  /** When the latest run started on any node. */
  lastRunMs: lenientNumber,
  /** The guests for which a scheduled run did not start. */
  missedVmids: vmids,
  /** When the first of the missed runs was due. */
  missedAtMs: lenientNumber,
  /** Present if the run was missed because the previous one had not ended. */
  isOverrunning: z.boolean().optional().catch(undefined),
  /** The guests that this job has backed up, but whose backups are no longer on its storage. */
  missingVmids: vmids,
  /** Whether the storage's content has been listed, so that `missingVmids` is complete. */
  isStorageChecked: z.boolean().catch(false).default(false),
});
export type BackupJob = z.infer<typeof backupJobSchema>;

/** A stalled backup task, which has been running for too long. It blocks all other backups on its node. */
export const stalledBackupSchema = z.object({
  upid: z.string(),
  node: z.string(),
  startMs: z.number(),
  /** The guests on the node that are in the task or in an enabled job. */
  vmids,
});
export type StalledBackup = z.infer<typeof stalledBackupSchema>;

export const backupStatusSchema = z.object({
  /** `null` if the jobs could not be read. */
  jobs: z.array(backupJobSchema).nullable().catch(null).default(null),
  /** The backup tasks that have been running for too long. */
  stalled: lenientRows(stalledBackupSchema),
  /** The guests in an enabled job whose last backup is older than the `backupAgeHours` threshold. */
  tooOldVmids: vmids,
  /** The lowest of the limits that those guests exceed. Absent if there are none. */
  tooOldHours: z.number().optional().catch(undefined),
  /** The guests whose newest backup failed verification. Omitted by older servers, like the next two fields. */
  corruptVmids: z.array(z.number()).optional().catch(undefined),
  /** The number of guests that have no usable backup, without templates. */
  withoutBackupCount: z.number().optional().catch(undefined),
  /** The number of guests whose backups could not be listed, without templates. */
  uncheckedCount: z.number().optional().catch(undefined),
  /** The earliest of the last successful backup times, across all guests in an enabled job that have a backup. */
  oldestSuccessMs: lenientNumber,
  /** The number of guests in no enabled job, without templates. `null` if it is unknown. */
  uncoveredCount: lenientNumber,
  /** The first 100 of those guests. `GET /fleet/backups` lists all of them. */
  uncoveredVmids: vmids,
  /** Whether the jobs, and the tasks of every online node, have been read. */
  isComplete: z.boolean().catch(false).default(false),
  /** What could not be read, as one sentence each. */
  unknown: z.array(z.string()).catch([]).default([]),
});
export type BackupStatus = z.infer<typeof backupStatusSchema>;
