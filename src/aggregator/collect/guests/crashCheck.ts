import type { Clock } from '../../../base/clock.ts';
import { guestStopTaskPattern } from '../../../contract/model/guests/unexpectedStop.ts';
import type { GuestCrash } from '../../../contract/model/healthChecks.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import type { BackgroundCheck, CheckGap, CheckInput } from '../checks/check.ts';
import { hasTaskSucceeded, isStartTask } from '../tasks/taskTypes.ts';

/** How long a crash is reported. */
const reportMs = 30 * 60_000;
/** A guest must be listed as running for this long, because its status can be that from its previous node. */
const settleMs = 30_000;
/** After a longer gap in polling, a requested stop and start may have gone unnoticed. */
const maxGapMs = 2 * 60_000;
/** A task explains a start that follows within this time. A longer stop is visible in the guest's HA state. */
const restartWindowMs = maxGapMs;
/** An older task is listed late, as after a partition, and says nothing about the guest's current process. */
const maxTaskAgeMs = 5 * 60_000;
/** These tasks never end the process of an HA guest. */
const harmlessTaskPattern = /^(?:vzdump|qmreset|qmpause)$/;

/** A period in which HA was to keep a guest running on one node. Times are monotonic. */
interface Service {
  readonly node: string | null;
  /** Identifies the node's boot, in epoch milliseconds. */
  readonly bootedAtMs: number | null;
  runningSinceMs: number | null;
  /** When the guest was known to have started. */
  startedMs: number | null;
}

/**
 * Finds guests that HA had to start again although no task had stopped them. HA is often faster than Proxmox's status
 * reports, so the evidence is the start task. It sends no requests of its own.
 */
export class CrashCheck implements BackgroundCheck {
  crashes: GuestCrash[] = [];
  readonly #clock: Clock;
  #services = new Map<number, Service>();
  #updatedMs = Number.NEGATIVE_INFINITY;
  #tasksReadMs = Number.NEGATIVE_INFINITY;
  /** The running start tasks, and when the list that preceded their first appearance was read. */
  #runningStarts = new Map<string, number>();
  /** When each guest's last finished start began. The tasks of a node can leave the list and return. */
  readonly #lastStartMs = new Map<number | null, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  update({ records: { nodes, guests } }: CheckInput): void {
    const nowMs = this.#clock.monotonicMs();
    const before = nowMs - this.#updatedMs > maxGapMs ? undefined : this.#services;
    const boots = new Map<string | null, number | null>(
      nodes
        .filter(({ online, statistics }) => online === true && statistics?.state !== 'stale')
        .map(({ name, bootedAtMs }) => [name, bootedAtMs ?? null]),
    );
    this.#updatedMs = nowMs;
    this.#services = new Map();
    for (const { vmid, node, haState, status } of guests) {
      const bootedAtMs = boots.get(node);
      if (haState !== 'started' || bootedAtMs === undefined) continue;
      const known = before?.get(vmid);
      const service =
        known?.node === node && known.bootedAtMs === bootedAtMs
          ? known
          : { node, bootedAtMs, runningSinceMs: null, startedMs: null };
      service.runningSinceMs = status === 'running' ? (service.runningSinceMs ?? nowMs) : null;
      if (nowMs - (service.runningSinceMs ?? nowMs) >= settleMs) service.startedMs ??= nowMs;
      this.#services.set(vmid, service);
    }
  }

  /** Processes the cluster's task list. A crash expires only here, because only this list shows new ones. */
  recordTasks(tasks: readonly ClusterTask[]): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#updatedMs > maxGapMs) this.#services.clear();
    this.crashes = this.crashes.filter(
      ({ detectedMs }) => Math.abs(this.#clock.now() - detectedMs) < reportMs,
    );
    const before = this.#runningStarts;
    this.#runningStarts = new Map();
    for (const task of tasks.filter(isStartTask).sort((a, b) => a.startMs - b.startMs)) {
      const afterMs = before.get(task.upid) ?? this.#tasksReadMs;
      if (task.endMs === null) this.#runningStarts.set(task.upid, afterMs);
      if (task.endMs === null || task.startMs <= (this.#lastStartMs.get(task.vmid) ?? 0)) continue;
      this.#lastStartMs.set(task.vmid, task.startMs);
      const isOld = this.#clock.now() - task.endMs > maxTaskAgeMs;
      if (isOld || task.vmid === null || !hasTaskSucceeded(task)) continue;
      const service = this.#services.get(task.vmid);
      if (service === undefined || service.node !== task.node) continue;
      if (service.startedMs === null) service.startedMs = nowMs;
      else if (service.startedMs <= afterMs && !followsRequestedStop(task, tasks)) this.#count(task.vmid);
    }
    this.#tasksReadMs = nowMs;
  }

  /** Returns none, because an unreadable task list has its own alarm. */
  gaps(): CheckGap[] {
    return [];
  }

  #count(vmid: number): void {
    const count = (this.crashes.find((crash) => crash.vmid === vmid)?.count ?? 0) + 1;
    this.crashes = [
      ...this.crashes.filter((crash) => crash.vmid !== vmid),
      { vmid, count, detectedMs: this.#clock.now() },
    ];
  }
}

function followsRequestedStop(start: ClusterTask, tasks: readonly ClusterTask[]): boolean {
  return tasks.some(({ type, vmid, node, startMs, endMs }) => {
    const stopsGuest =
      vmid === start.vmid
        ? guestStopTaskPattern.test(type) && !harmlessTaskPattern.test(type)
        : type === 'stopall' && node === start.node;
    return (
      stopsGuest && startMs <= start.startMs && start.startMs - (endMs ?? start.startMs) <= restartWindowMs
    );
  });
}
