import { createHash } from 'node:crypto';
import type { NewBackupJob } from '../../../../contract/operate/newBackupJob.ts';
import { newJobParams } from '../../../../contract/operate/newBackupJob.ts';
import { keepAll, normalizeRetention } from '../../../../contract/operate/retention.ts';
import type { BackupJobRecord } from '../../../../pve/clusterRecords.ts';
import { pveBackupJob } from '../../../../pve/clusterRecords.ts';

/** A backup job before and after a change. */
export interface JobEdit {
  /** `undefined` for a new job. */
  readonly before: BackupJobRecord | undefined;
  readonly after: BackupJobRecord;
}

/** The same options give the same ID, so the guests of a run share one job, and a repeated step creates no second one. */
export function jobIdOf({
  job,
  storage,
  schedule,
  retention = keepAll,
  all,
  exclude,
  pool,
}: NewBackupJob): string {
  const kept = normalizeRetention(retention);
  const settings = [storage, schedule, kept !== keepAll && kept, all, exclude, pool].filter(Boolean);
  return job ?? `backup-${createHash('sha256').update(settings.join(' ')).digest('hex').slice(0, 8)}`;
}

/** Returns a new job as Proxmox will list it. */
export function toNewJob(options: NewBackupJob, vmids: readonly number[]): BackupJobRecord {
  return pveBackupJob.parse({ ...newJobParams(options, vmids), id: jobIdOf(options) });
}
