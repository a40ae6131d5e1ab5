import {
  failureProgress,
  failureStatus,
  type TaskFault,
  type TaskFaults,
  taskListLockError,
} from '../faults/taskFault.ts';
import { PveError } from '../pveError.ts';
import type { GuestType } from './guestType.ts';
import type { SimCluster } from './model.ts';
import { type Task, warn } from './tasks.ts';

/** A step of a task, which runs once a fraction of the task's duration has passed. An exception fails the task. */
export interface Stage {
  /** The fraction of the task's duration at which the step runs, from 0 (start) to 1 (end). */
  readonly share: number;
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
  readonly holds: readonly number[];
  readonly durationMs: number;
  readonly stages: readonly Stage[];
  /** Whether the task must wait for other tasks before its last step. */
  isWaiting?(): boolean;
  /** Set if the task does not write to the cluster file system, and so works without quorum. */
  readonly isLocal?: boolean;
  /** The status of the task if it is stopped. Defaults to {@link interrupted}. */
  readonly interrupted?: string;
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
  done: number;
}

/** The default status of a stopped task. */
const interrupted = 'received interrupt';

/** How long Proxmox waits for a lock, in seconds. */
const lockWaitS = 10;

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
   * Starts a task. Its first steps run immediately, unless it has to wait for a guest's lock. Throws if the node
   * cannot record the task, which then runs anyway.
   */
  start(work: TaskSpec, nowMs: number): Task {
    const task = this.#cluster.tasks.start(work.node, work.type, work.id, nowMs, work.user);
    const isBusy = work.holds.some((held) => this.holds(held));
    if (isBusy) task.log.push('trying to acquire lock...');
    // A clone task's ID is the template, while it locks the new guest.
    const vmids = [...work.holds, Number(work.id)];
    const slow = this.faults.take('slow', work.type, ...vmids);
    const running: RunningTask = {
      ...work,
      durationMs: work.durationMs * (slow === null ? 1 : (slow.factor ?? 10)),
      task,
      startedAtMs: nowMs,
      lockDeadlineMs: isBusy ? nowMs + lockWaitS * this.#cluster.timings.secondMs : null,
      fault: this.faults.take('badEnd', work.type, ...vmids),
      warning: this.faults.take('warn', work.type, ...vmids),
      done: 0,
    };
    this.#running.set(task.upid, running);
    const unlisted = this.faults.take('unlisted', work.type, ...vmids);
    if (unlisted !== null) this.#cluster.tasks.unlist(task);
    this.#advance(running, nowMs);
    if (unlisted !== null)
      throw new PveError(500, `${unlisted.error ?? taskListLockError}\n`, {
        delayMs: lockWaitS * this.#cluster.timings.secondMs,
      });
    return task;
  }

  /** Whether a task holds the guest's lock, or HA is working on the guest. */
  holds(vmid: number): boolean {
    return (
      this.#isBusyElsewhere(vmid) ||
      [...this.#running.values()].some(
        ({ holds, lockDeadlineMs }) => lockDeadlineMs === null && holds.includes(vmid),
      )
    );
  }

  /** Returns the running tasks of a type for a guest. */
  running(type: string, vmid: number): Task[] {
    return [...this.#running.values()]
      .filter((work) => work.type === type && work.holds.includes(vmid))
      .map(({ task }) => task);
  }

  /** Stops a task. Returns false if it is not running here. */
  stop(upid: string, nowMs: number): boolean {
    const work = this.#running.get(upid);
    if (work === undefined) return false;
    this.#fail(work, nowMs, work.interrupted ?? interrupted);
    return true;
  }

  step(nowMs: number): void {
    for (const work of [...this.#running.values()]) this.#advance(work, nowMs);
  }

  /** Tries to acquire the task's guests, and fails the task after the lock timeout. */
  #acquireGuests(work: RunningTask, nowMs: number): boolean {
    if (work.lockDeadlineMs === null) return true;
    const busy = work.holds.find((held) => this.holds(held));
    if (busy === undefined) {
      work.lockDeadlineMs = null;
      work.startedAtMs = nowMs;
      work.task.log.push(' OK');
      return true;
    }
    if (nowMs >= work.lockDeadlineMs) this.#end(work, nowMs, lockTimeout(this.#cluster, busy));
    return false;
  }

  /** Returns the elapsed fraction of the task's duration, which stays below 1 while it waits. */
  #progressOf(work: RunningTask, nowMs: number): number {
    const share = work.durationMs <= 0 ? 1 : (nowMs - work.startedAtMs) / work.durationMs;
    const isBlocked = share >= 1 && work.isWaiting?.() === true;
    return isBlocked ? Math.min(share, 0.99) : share;
  }

  #advance(work: RunningTask, nowMs: number): void {
    const node = this.#cluster.nodes.get(work.node);
    if (node?.power !== 'on') {
      this.#end(work, nowMs, 'unexpected status');
      return;
    }
    if (!this.#acquireGuests(work, nowMs)) return;
    const share = this.#progressOf(work, nowMs);
    for (const stage of work.stages.slice(work.done)) {
      if (work.fault !== null && stage.share > failureProgress) break;
      if (stage.share > share) return;
      // The cluster file system is read-only without quorum.
      if (work.isLocal !== true && (!node.member || !this.#cluster.quorate)) {
        const type = work.type.startsWith('vz') ? 'lxc' : 'qemu';
        const path = configPath(work.node, type, Number(work.holds[0] ?? work.id));
        this.#end(work, nowMs, `unable to open file '${path}.tmp.${work.task.pid}' - Permission denied`);
        return;
      }
      work.done += 1;
      try {
        stage.run(work.task, nowMs);
      } catch (error) {
        this.#fail(work, nowMs, error instanceof Error ? error.message : String(error));
        return;
      }
    }
    if (work.fault !== null && share >= failureProgress) {
      const end = failureStatus(work.fault, work.interrupted ?? interrupted);
      if (work.fault.kind === 'die') this.#end(work, nowMs, end);
      else this.#fail(work, nowMs, end);
      return;
    }
    if (share < 1) return;
    if (work.warning !== null) warn(work.task, work.warning.error ?? 'something looks odd');
    const { warnings } = work.task;
    this.#end(work, nowMs, warnings === 0 ? 'OK' : `WARNINGS: ${warnings}`);
    work.onDone?.(nowMs);
  }

  #fail(work: RunningTask, nowMs: number, message: string): void {
    work.undo?.(work.task, nowMs);
    this.#end(work, nowMs, message.replace(/\n$/, ''));
  }

  #end(work: RunningTask, nowMs: number, status: string): void {
    this.#running.delete(work.task.upid);
    this.#cluster.tasks.finish(work.task, nowMs, status);
    this.#cluster.revision += 1;
  }
}

/** Returns the path of a guest's configuration in the cluster file system. */
export function configPath(node: string, type: GuestType, vmid: number): string {
  return `/etc/pve/nodes/${node}/${type === 'qemu' ? 'qemu-server' : 'lxc'}/${vmid}.conf`;
}

/** Returns the error for a timeout on a guest's lock file. */
export function lockTimeout(cluster: SimCluster, vmid: number): string {
  const file =
    cluster.guests.get(vmid)?.type === 'lxc'
      ? `/run/lock/lxc/pve-config-${vmid}.lock`
      : `/var/lock/qemu-server/lock-${vmid}.conf`;
  return `can't lock file '${file}' - got timeout`;
}
