import { createHash } from 'node:crypto';
import type { NewBackupJob } from '../../../../../contract/operate/newBackupJob.ts';
import { newJobParams } from '../../../../../contract/operate/newBackupJob.ts';
import { keepAll, normalizeRetention } from '../../../../../contract/operate/retention.ts';
import { selectionOfJob } from '../../../../../pve/backupSelection.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import { pveBackupJob } from '../../../../../pve/clusterRecords.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { listNonPruningNodes, type PruningJob } from './jobRetention.ts';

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

/** Returns a new job as Proxmox will run it. It gets `remove=1` wherever that is not the default. */
export function toNewJob(options: NewBackupJob, vmids: readonly number[]): BackupJobRecord {
  return pveBackupJob.parse({ ...newJobParams(options, vmids), id: jobIdOf(options), remove: 1 });
}

/** The parameters that give a job a retention. */
export interface RetentionCall {
  readonly params: Record<string, string | number>;
  /** The nodes whose `remove: 0` the parameters override. */
  readonly overriddenNodes: readonly string[];
}

/**
 * Plans the call that gives a job a retention. With `remove=0`, of its own or from a node's `vzdump.conf`, its backups
 * would fail at the limit instead. Rejects with `HttpFailure`.
 */
export async function planRetentionCall(
  probe: ClusterProbe,
  job: PruningJob,
  retention: string,
): Promise<RetentionCall> {
  const overriddenNodes = await listNonPruningNodes(probe, job, retention);
  const params = {
    'prune-backups': normalizeRetention(retention),
    ...((job.remove === false || overriddenNodes.length > 0) && { remove: 1 }),
    ...(job.maxfiles != null && { delete: 'maxfiles' }),
  };
  return { params, overriddenNodes };
}

/** Like {@link planRetentionCall}, for a job that is yet to be created. */
export function planNewRetentionCall(probe: ClusterProbe, options: NewBackupJob): Promise<RetentionCall> {
  return planRetentionCall(probe, { id: '', storage: options.storage }, options.retention ?? keepAll);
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

/** Serializes what a job must show after a change. Stored requests contain this text. */
export function expectedSettingsOf(after: BackupJobRecord, overridesNodes: boolean): string {
  return pruningSettingsOf(after) + (overridesNodes ? ' remove=1' : '');
}

/** Returns whether a job shows the result of {@link expectedSettingsOf}. */
export function hasExpectedSettings(job: BackupJobRecord, expected: string): boolean {
  return [false, job.remove === true].some((overrides) => expectedSettingsOf(job, overrides) === expected);
}
