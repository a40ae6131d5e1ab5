import {
  failAtFraction,
  failureStatus,
  type TaskFault,
  type TaskFaults,
  taskListLockError,
} from '../faults/taskFault.ts';
import { PveError } from '../pveError.ts';
import type { GuestType } from './guestType.ts';
import type { SimCluster } from './model.ts';
import { type Task, warn } from './tasks.ts';

/** Runs the Proxmox tasks that API writes start in the simulator. */

/** A step of a task, which runs once a fraction of the task's duration has passed. An exception fails the task. */
export interface Stage {
  /** The fraction of the task's duration at which the step runs, from 0 (start) to 1 (end). */
  readonly fraction: number;
  run(task: Task, nowMs: number): void;
}

/** The definition of a task that a write starts. */
export interface TaskSpec {
  readonly node: string;
  /** Task type such as `qmcreate`. */
  readonly type: string;
  /** The task's ID field, usually a VMID. */
  readonly id: string;
  readonly user: string;
  /** The guests that the task locks. */
  readonly lockedVmids: readonly number[];
  readonly durationMs: number;
  readonly stages: readonly Stage[];
  /** Whether the task must wait for other tasks before its last step. */
  isWaiting?(): boolean;
  /** Set if the task does not write to the cluster file system, and so works without quorum. */
  readonly isLocal?: boolean;
  /** The status of the task if it is stopped. Defaults to {@link interruptedStatus}. */
  readonly interruptedStatus?: string;
  /** Cleans up when the task fails or is stopped. Not called when its node dies or loses quorum. */
  undo?(task: Task, nowMs: number): void;
  /** Called after the task has succeeded. */
  onDone?(nowMs: number): void;
}

interface RunningTask extends TaskSpec {
  readonly task: Task;
  startedAtMs: number;
  /** The deadline for acquiring its guests' locks; null once it has them. */
  lockDeadlineMs: number | null;
  readonly fault: TaskFault | null;
  readonly warning: TaskFault | null;
  completedStages: number;
}

/** The default status of a stopped task. */
const interruptedStatus = 'received interrupt';

/** How long Proxmox waits for a lock, in seconds. */
const lockTimeoutSeconds = 10;

/** Runs the tasks that writes start. Each takes time and either succeeds or fails with an error message. */
export class Workers {
  readonly faults: TaskFaults;
  readonly #cluster: SimCluster;
  readonly #isBusyElsewhere: (vmid: number) => boolean;
  readonly #running = new Map<string, RunningTask>();

  /** @param isBusyElsewhere whether the HA stack is working on a guest */
  constructor(cluster: SimCluster, faults: TaskFaults, isBusyElsewhere: (vmid: number) => boolean) {
    this.#cluster = cluster;
    this.faults = faults;
    this.#isBusyElsewhere = isBusyElsewhere;
  }

  /**
   * Starts a task. Its first steps run immediately, unless it has to wait for a guest's lock. With an injected
   * `unlisted` fault, it throws although the task keeps running.
   */
  start(job: TaskSpec, nowMs: number): Task {
    const task = this.#cluster.tasks.start(job.node, job.type, job.id, nowMs, job.user);
    const isBusy = job.lockedVmids.some((lockedVmid) => this.isLocked(lockedVmid));
    if (isBusy) task.log.push('trying to acquire lock...');
    // A fault can name either VMID of a clone task: the source (the task's ID) or the new guest (which is locked).
    const vmids = [...job.lockedVmids, Number(job.id)];
    const slowFault = this.faults.take('slow', job.type, ...vmids);
    const running: RunningTask = {
      ...job,
      durationMs: job.durationMs * (slowFault === null ? 1 : (slowFault.factor ?? 10)),
      task,
      startedAtMs: nowMs,
      lockDeadlineMs: isBusy ? nowMs + lockTimeoutSeconds * this.#cluster.timings.secondMs : null,
      fault: this.faults.take('anyFailure', job.type, ...vmids),
      warning: this.faults.take('warn', job.type, ...vmids),
      completedStages: 0,
    };
    this.#running.set(task.upid, running);
    const unlistedFault = this.faults.take('unlisted', job.type, ...vmids);
    if (unlistedFault !== null) this.#cluster.tasks.hideUntilEnded(task);
    this.#advance(running, nowMs);
    if (unlistedFault !== null)
      throw new PveError(500, `${unlistedFault.error ?? taskListLockError}\n`, {
        delayMs: lockTimeoutSeconds * this.#cluster.timings.secondMs,
      });
    return task;
  }

  /** Whether a task holds the guest's lock, or HA is working on the guest. */
  isLocked(vmid: number): boolean {
    return (
      this.#isBusyElsewhere(vmid) ||
      [...this.#running.values()].some(
        ({ lockedVmids, lockDeadlineMs }) => lockDeadlineMs === null && lockedVmids.includes(vmid),
      )
    );
  }

  /** Returns the running tasks of a type for a guest. */
  running(type: string, vmid: number): Task[] {
    return [...this.#running.values()]
      .filter((job) => job.type === type && job.lockedVmids.includes(vmid))
      .map(({ task }) => task);
  }

  /** Stops a task. Returns false if it has ended or was not started by this class. */
  stop(upid: string, nowMs: number): boolean {
    const job = this.#running.get(upid);
    if (job === undefined) return false;
    this.#fail(job, nowMs, job.interruptedStatus ?? interruptedStatus);
    return true;
  }

  step(nowMs: number): void {
    for (const job of [...this.#running.values()]) this.#advance(job, nowMs);
  }

  /** Tries to lock the task's guests, and fails the task after the lock timeout. */
  #tryLockGuests(job: RunningTask, nowMs: number): boolean {
    if (job.lockDeadlineMs === null) return true;
    const busyVmid = job.lockedVmids.find((lockedVmid) => this.isLocked(lockedVmid));
    if (busyVmid === undefined) {
      job.lockDeadlineMs = null;
      job.startedAtMs = nowMs;
      job.task.log.push(' OK');
      return true;
    }
    if (nowMs >= job.lockDeadlineMs) this.#end(job, nowMs, lockTimeoutMessage(this.#cluster, busyVmid));
    return false;
  }

  /** Returns the elapsed fraction of the task's duration, which stays below 1 while it waits. */
  #progressOf(job: RunningTask, nowMs: number): number {
    const fraction = job.durationMs <= 0 ? 1 : (nowMs - job.startedAtMs) / job.durationMs;
    const isBlocked = fraction >= 1 && job.isWaiting?.() === true;
    return isBlocked ? Math.min(fraction, 0.99) : fraction;
  }

  #advance(job: RunningTask, nowMs: number): void {
    const node = this.#cluster.nodes.get(job.node);
    if (node?.power !== 'on') {
      this.#end(job, nowMs, 'unexpected status');
      return;
    }
    if (!this.#tryLockGuests(job, nowMs)) return;
    const fraction = this.#progressOf(job, nowMs);
    for (const stage of job.stages.slice(job.completedStages)) {
      if (job.fault !== null && stage.fraction > failAtFraction) break;
      if (stage.fraction > fraction) return;
      // The cluster file system is read-only without quorum.
      if (job.isLocal !== true && (!node.member || !this.#cluster.quorate)) {
        const type = job.type.startsWith('vz') ? 'lxc' : 'qemu';
        const path = configPath(job.node, type, Number(job.lockedVmids[0] ?? job.id));
        this.#end(job, nowMs, `unable to open file '${path}.tmp.${job.task.pid}' - Permission denied`);
        return;
      }
      job.completedStages += 1;
      try {
        stage.run(job.task, nowMs);
      } catch (error) {
        this.#fail(job, nowMs, error instanceof Error ? error.message : String(error));
        return;
      }
    }
    if (job.fault !== null && fraction >= failAtFraction) {
      const failure = failureStatus(job.fault, job.interruptedStatus ?? interruptedStatus);
      if (job.fault.kind === 'die') this.#end(job, nowMs, failure);
      else this.#fail(job, nowMs, failure);
      return;
    }
    if (fraction < 1) return;
    if (job.warning !== null) warn(job.task, job.warning.error ?? 'something looks odd');
    const { warnings } = job.task;
    this.#end(job, nowMs, warnings === 0 ? 'OK' : `WARNINGS: ${warnings}`);
    job.onDone?.(nowMs);
  }

  #fail(job: RunningTask, nowMs: number, message: string): void {
    job.undo?.(job.task, nowMs);
    this.#end(job, nowMs, message.replace(/\n$/, ''));
  }

  #end(job: RunningTask, nowMs: number, status: string): void {
    this.#running.delete(job.task.upid);
    this.#cluster.tasks.finish(job.task, nowMs, status);
    this.#cluster.revision += 1;
  }
}

/** Returns the path of a guest's configuration in the cluster file system. */
export function configPath(node: string, type: GuestType, vmid: number): string {
  return `/etc/pve/nodes/${node}/${type === 'qemu' ? 'qemu-server' : 'lxc'}/${vmid}.conf`;
}

/** Returns the error for a timeout on a guest's lock file. */
export function lockTimeoutMessage(cluster: SimCluster, vmid: number): string {
  const file =
    cluster.guests.get(vmid)?.type === 'lxc'
      ? `/run/lock/lxc/pve-config-${vmid}.lock`
      : `/var/lock/qemu-server/lock-${vmid}.conf`;
  return `can't lock file '${file}' - got timeout`;
}
