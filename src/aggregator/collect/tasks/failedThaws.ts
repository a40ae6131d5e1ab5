import type { FailedThaw } from '../../../contract/model/storage/failedThaw.ts';
import type { BackupLog } from '../../../pve/backupLog.ts';
import { fromLocalTime } from '../../../pve/calendarEvent.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import type { TaskHistory } from './taskHistory.ts';

/** These tasks end a freeze. A start does not, because a live migration and a resume from disk also run one. */
const stopTaskTypes: ReadonlySet<string> = new Set(['qmstop', 'qmshutdown', 'qmreset', 'qmreboot']);
const maxSavedTasks = 20;

type BackupTask = Omit<ClusterTask, 'type' | 'user'> & { readonly node: string };

/** The last backup of a VM that could not thaw it. */
interface Freeze {
  readonly task: BackupTask;
  readonly log: BackupLog;
  /** When the VM was last stopped or reset on the task's node, or 0. A failed migration stops its copy on another node. */
  stoppedAtMs: number;
}

export interface ThawContext {
  readonly timeZoneOf: (node: string) => string | null;
  /** Whether a task no longer concerns a VM, for example because the VM was deleted. */
  readonly isObsolete: (vmid: number, task: BackupTask) => boolean;
}

/** Finds the VMs that a backup has left frozen. Proxmox ends such a task with `OK`, so only its log shows that. */
export class FailedThaws {
  /** Increases whenever a VM with a failed thaw is stopped. */
  version = 0;
  /** The tasks with a failed thaw. They are saved, so that their logs are read again after a restart. */
  upids: readonly string[] = [];
  readonly #history: TaskHistory;
  readonly #freezes = new Map<number, Freeze>();
  /** When each guest's last backup started, without those that skipped the thaw. */
  readonly #thawedAtMs = new Map<number, number>();

  constructor(history: TaskHistory) {
    this.#history = history;
    history.onDidRead(() => this.#recordStops());
    history.onDidReadNode(() => this.#recordStops());
  }

  /** Processes the log of a backup task. Logs may arrive in any order. Never rejects. */
  async recordLog(task: BackupTask, log: BackupLog): Promise<void> {
    for (const vmid of log.succeeded)
      if (!log.skippedThawVmids?.includes(vmid))
        this.#thawedAtMs.set(vmid, Math.max(task.startMs, this.#thawedAtMs.get(vmid) ?? 0));
    if (log.unthawedVmids === undefined) return;
    // The VM may have been restarted too long ago for `/cluster/tasks` to show it.
    await this.#history.readDue([task.node]);
    for (const vmid of log.unthawedVmids)
      if (task.startMs >= (this.#freezes.get(vmid)?.task.startMs ?? 0))
        this.#freezes.set(vmid, { task, log, stoppedAtMs: 0 });
    this.#recordStops();
  }

  /** Returns the tasks whose VMs may still be frozen, and adds them to `upids`. */
  evaluate({ timeZoneOf, isObsolete }: ThawContext): FailedThaw[] {
    const thaws = new Map<string, FailedThaw>();
    for (const [vmid, freeze] of this.#freezes) {
      const { task, log } = freeze;
      const wasThawed = (this.#thawedAtMs.get(vmid) ?? 0) > task.startMs;
      if (wasThawed || wasStopped(vmid, freeze, timeZoneOf(task.node))) this.#freezes.delete(vmid);
      else if (!isObsolete(vmid, task))
        thaws.set(task.upid, {
          upid: task.upid,
          node: task.node,
          vmid: task.vmid,
          endMs: task.endMs ?? task.startMs,
          status: task.endMs === null ? null : task.status,
          storage: log.command?.storage ?? null,
          warnings: [...log.warnings],
          unthawedVmids: [...(thaws.get(task.upid)?.unthawedVmids ?? []), vmid],
        });
    }
    this.upids = [...new Set([...thaws.keys(), ...this.upids])].slice(0, maxSavedTasks);
    return [...thaws.values()];
  }

  /** Whether a task's log is needed however old it is, because it shows a failed thaw or may show the end of one. */
  needsLog({ upid, vmid, startMs }: BackupTask): boolean {
    const freeze = this.#freezes.get(vmid ?? 0);
    return this.upids.includes(upid) || (freeze !== undefined && startMs > freeze.task.startMs);
  }

  #recordStops(): void {
    for (const [vmid, freeze] of this.#freezes) {
      const stop = this.#history.index
        .of(vmid)
        .find(
          ({ type, node, status }) => stopTaskTypes.has(type) && status === 'OK' && node === freeze.task.node,
        );
      if (stop === undefined || stop.startMs <= freeze.stoppedAtMs) continue;
      freeze.stoppedAtMs = stop.startMs;
      this.version += 1;
    }
  }
}

/** A VM is locked during its backup, so a stop after that has started comes after the freeze, even if the job goes on. */
function wasStopped(vmid: number, { task, log, stoppedAtMs }: Freeze, timeZone: string | null): boolean {
  if (task.endMs !== null && stoppedAtMs > task.endMs) return true;
  const localMs = log.unthawedLocalStartsMs?.get(vmid);
  if (localMs === undefined || Number.isNaN(localMs) || timeZone === null) return false;
  return stoppedAtMs > Math.max(task.startMs, fromLocalTime(timeZone, localMs));
}
