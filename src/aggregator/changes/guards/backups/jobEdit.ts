import { createHash } from 'node:crypto';
import type { NewBackupJob } from '../../../../contract/operate/newBackupJob.ts';
import { newJobParams } from '../../../../contract/operate/newBackupJob.ts';
import { keepAll, normalizeRetention } from '../../../../contract/operate/retention.ts';
import { selectionOfJob } from '../../../../pve/backupSelection.ts';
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

/** Returns the parameters that give a job a retention. With `remove=0`, its backups would fail at the limit instead. */
export function retentionParams(
  { remove, maxfiles }: BackupJobRecord,
  retention: string,
): Record<string, string | number> {
  return {
    'prune-backups': normalizeRetention(retention),
    ...(remove === false && { remove: 1 }),
    ...(maxfiles != null && { delete: 'maxfiles' }),
  };
}

/** Returns a job as Proxmox will list it after a call with these parameters. */
export function withParams(
  job: BackupJobRecord,
  params: Readonly<Record<string, string | number>>,
): BackupJobRecord {
  const deleted = String(params.delete ?? '').split(',');
  const fields = Object.entries({ ...job, ...params }).filter(([name]) => !deleted.includes(name));
  return pveBackupJob.parse(Object.fromEntries(fields));
}

/** Serializes the settings that determine what a job removes. */
export function pruningSettingsOf(job: BackupJobRecord): string {
  const { id, storage, schedule, node, enabled, remove, maxfiles, 'prune-backups': retention } = job;
  const rules = [retention && normalizeRetention(retention), remove !== false, maxfiles];
  return JSON.stringify([id, storage, schedule, node, enabled !== false, selectionOfJob(job), rules]);
}
