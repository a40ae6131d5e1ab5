import type { BackupLog } from '../../../pve/backupLog.ts';
import type { BackupCommand } from '../../../pve/backupSelection.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import type { NodeTasksEvent } from '../tasks/taskHistory.ts';

/** Holds the recent backup tasks of a cluster, and the results in their logs. */

/** How many finished tasks of a node are kept. */
const maxRunsPerNode = 500;

/** A `vzdump` task. */
export interface BackupRun {
  readonly upid: string;
  readonly node: string;
  /** Set if the task has exactly one guest, whether it was scheduled or started by a user. */
  readonly vmid: number | null;
  readonly startMs: number;
  /** `null` while it is running. */
  readonly endMs: number | null;
  readonly status: string;
  /** `null` until the log has been read. The guests that were backed up are stored in {@link BackupSeries}. */
  readonly log: Omit<BackupLog, 'succeeded'> | null;
  /** Set if two reads of the log in a row have found the same guest frozen. */
  readonly isFrozen?: boolean;
}

/** The successful backups of all tasks that were started with the same command. */
export interface BackupSeries {
  readonly command: BackupCommand;
  /** The last task that backed up each guest, by VMID. */
  readonly succeeded: Map<number, BackupRun>;
}

/** Returns whether a task has ended and backed up all of its guests. */
export function hasSucceeded({ endMs, status }: BackupRun): boolean {
  return endMs !== null && (status === 'OK' || status.startsWith('WARNINGS'));
}

/** Whether a task has a result for each of its guests. */
export function hasRunToEnd(run: BackupRun): boolean {
  return hasSucceeded(run) || run.status === 'job errors' || run.log?.failedHook?.phase === 'job-end';
}

/** The backup tasks of a cluster, and what their logs report. Tasks are kept after Proxmox stops listing them. */
export class BackupHistory {
  /** Increases with every change. */
  version = 0;
  /** The guests that each aborted task should have backed up, by UPID, as of when that was first evaluated. */
  readonly expectedGuests = new Map<string, readonly number[]>();
  readonly #byNode = new Map<string, Map<string, BackupRun>>();
  readonly #sorted = new Map<string, readonly BackupRun[]>();
  readonly #series = new Map<string, BackupSeries>();

  get nodes(): string[] {
    return [...this.#byNode.keys()];
  }

  get series(): BackupSeries[] {
    return [...this.#series.values()];
  }

  /** Returns the tasks of a node, newest first. */
  runsOn(node: string): readonly BackupRun[] {
    const sorted =
      this.#sorted.get(node) ??
      [...(this.#byNode.get(node)?.values() ?? [])].sort(
        (a, b) => b.startMs - a.startMs || (b.endMs ?? 0) - (a.endMs ?? 0),
      );
    this.#sorted.set(node, sorted);
    return sorted;
  }

  /** Adds the backup tasks of a task list. */
  add(tasks: readonly ClusterTask[]): void {
    for (const { type, upid, node, vmid, startMs, endMs, status } of tasks) {
      if (type !== 'vzdump' || node === null) continue;
      const existingRun = this.#byNode.get(node)?.get(upid);
      if (existingRun !== undefined && (existingRun.endMs !== null || endMs === null)) continue;
      this.#set({ upid, node, vmid, startMs, endMs, status: status ?? '', log: null });
    }
    for (const [node, runs] of this.#byNode) {
      if (runs.size <= maxRunsPerNode) continue;
      for (const run of this.runsOn(node).slice(maxRunsPerNode)) if (run.endMs !== null) this.#delete(run);
    }
  }

  /** Adds the backup tasks of a node's own list, and removes the running ones that it lacks. */
  addNodeTasks({ tasks, vanished }: NodeTasksEvent): void {
    this.add(tasks);
    for (const { node, upid } of vanished) {
      const run = this.#byNode.get(node ?? '')?.get(upid);
      if (run?.endMs === null) this.#delete(run);
    }
  }

  /** Stores the log of a task, unless the task has changed since the log was requested. */
  setLog(run: BackupRun, { succeeded, ...log }: BackupLog): void {
    if (this.#byNode.get(run.node)?.get(run.upid) !== run) return;
    const command = log.command ?? { selection: null, storage: null, jobId: null };
    const key = JSON.stringify(command);
    const series = this.#series.get(key) ?? { command, succeeded: new Map<number, BackupRun>() };
    this.#series.set(key, series);
    // Tasks with the same command share one object, so that they can be compared by identity.
    const isFrozen = log.frozenVmid !== undefined && log.frozenVmid === run.log?.frozenVmid;
    const updated = { ...run, isFrozen, log: { ...log, command: log.command && series.command } };
    this.#set(updated);
    for (const vmid of succeeded)
      if ((series.succeeded.get(vmid)?.startMs ?? -1) <= run.startMs) series.succeeded.set(vmid, updated);
  }

  #set(run: BackupRun): void {
    const runs = this.#byNode.get(run.node) ?? new Map<string, BackupRun>();
    this.#byNode.set(run.node, runs.set(run.upid, run));
    this.#sorted.delete(run.node);
    this.version += 1;
  }

  #delete(run: BackupRun): void {
    const runs = this.#byNode.get(run.node);
    if (runs?.get(run.upid) !== run) return;
    runs.delete(run.upid);
    this.expectedGuests.delete(run.upid);
    this.#sorted.delete(run.node);
    this.version += 1;
  }
}
