import { storeBackup } from './backups.ts';
import type { SimBackupJob, SimCluster, SimGuest } from './model.ts';
import { type Task, warn } from './tasks.ts';

/** Simulates scheduled backup jobs. */

const dayMs = 24 * 3_600_000;

/** How long a run of the job takes. */
const runMs = 1_640_000;

/** The backup target in a cluster without a backup server. The simulated storages are too small for backups. */
export const dumpDirectory = '/mnt/backup';

/** The failures to simulate in one run of the job. */
export interface RunFaults {
  /** The error by VMID. */
  readonly errors?: ReadonlyMap<number, string>;
  readonly warning?: string;
  /** The guests that the run leaves out. */
  readonly skippedVmids?: readonly number[];
}

/**
 * Creates a daily job that last ran at `lastRunMs`. It uses a backup server if there is one. Returns `null` if no
 * storage accepts backups.
 */
export function createBackupJob(storages: SimCluster['storages'], lastRunMs: number): SimBackupJob | null {
  const candidates = storages.filter(({ content }) => content.split(',').includes('backup'));
  if (candidates.length === 0) return null;
  const storage = candidates.find(({ type }) => type === 'pbs')?.storage ?? null;
  return { id: 'backup-3f1c2a90-7d41', storage, nextRunMs: lastRunMs + dayMs };
}

/** Runs the job on the running nodes if it is due. */
export function stepBackupJob(cluster: SimCluster, nowMs: number): void {
  const job = cluster.backupJob;
  if (job === null || nowMs < job.nextRunMs) return;
  job.nextRunMs += (Math.floor((nowMs - job.nextRunMs) / dayMs) + 1) * dayMs;
  for (const { name, power } of cluster.nodes.values())
    if (power === 'on') runBackupJob(cluster, name, { startMs: nowMs, endMs: nowMs });
}

/** Records a run that started at the job's previous due time. */
export function addPastRun(cluster: SimCluster, node: string, faults: RunFaults): void {
  if (cluster.backupJob === null) return;
  const startMs = cluster.backupJob.nextRunMs - dayMs + 2_000;
  runBackupJob(cluster, node, { startMs, endMs: startMs + runMs }, faults);
}

/** Records a finished run of the job on one node. Returns its task, or `null` if the cluster has no job. */
export function runBackupJob(
  cluster: SimCluster,
  node: string,
  { startMs, endMs }: { readonly startMs: number; readonly endMs: number },
  { errors, warning, skippedVmids = [] }: RunFaults = {},
): Task | null {
  if (cluster.backupJob === null) return null;
  const { storage } = cluster.backupJob;
  const task = cluster.tasks.start(node, 'vzdump', '', startMs);
  const target = storage === null ? `--dumpdir ${dumpDirectory}` : `--storage ${storage}`;
  task.log.push(`INFO: starting new backup job: vzdump --all 1 ${target} --mode snapshot --quiet 1`);
  if (warning !== undefined) warn(task, warning);
  const guests = [...(cluster.guestsByNode.get(node) ?? [])].filter(
    ({ vmid }) => !skippedVmids.includes(vmid),
  );
  for (const guest of guests) {
    const error = errors?.get(guest.vmid);
    task.log.push(
      `INFO: Starting Backup of VM ${guest.vmid} (${guest.type})`,
      error === undefined
        ? `INFO: Finished Backup of VM ${guest.vmid} (00:02:44)`
        : `ERROR: Backup of VM ${guest.vmid} failed - ${error}`,
    );
    if (error === undefined && storage !== null) storeOnBackupServer(cluster, guest, node, storage, startMs);
  }
  const hasFailed = guests.some(({ vmid }) => errors?.has(vmid) === true);
  cluster.tasks.finish(task, endMs, hasFailed ? 'job errors' : warning === undefined ? 'OK' : 'WARNINGS: 1');
  return task;
}

function storeOnBackupServer(
  cluster: SimCluster,
  guest: SimGuest,
  node: string,
  storage: string,
  startedMs: number,
): void {
  const sizeBytes = Math.floor(guest.memoryBytes / 4);
  storeBackup(cluster, { guest, node, storage, startedMs, sizeBytes, notes: guest.name, isProtected: false });
}
