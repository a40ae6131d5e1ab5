import type { Guest } from '../../../contract/model/guests/guest.ts';
import { isTestCopy } from '../../../contract/model/guests/testCopy.ts';
import {
  explainsStop,
  taskListDelayMs,
  type UnexpectedStop,
} from '../../../contract/model/guests/unexpectedStop.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import { shiftBy } from '../model/shiftTimestamps.ts';
import { listedTasksPerNode } from '../tasks/taskHistory.ts';
import type { TaskIndex } from '../tasks/taskIndex.ts';
import { hasTaskSucceeded, isMigrationCleanup, stopsGuestAsStep } from '../tasks/taskTypes.ts';

/** Detects guests that stopped without a Proxmox task requesting it. */

/** After a polling gap longer than this, the stop task may have dropped out of the task list. */
const longGapMs = 10 * 60_000;

/** Allows for a guest that is still reported as stopped after a backup, and for clock skew. */
const backupMarginMs = 60_000;

/** How long Proxmox may list a guest as running after it has stopped. */
const statusLagMs = 30_000;

/** How long a node may take to begin starting its guests after a boot. */
const bootGraceMs = 60_000;

/** The tasks after which a guest should be running. `qmreboot` succeeds before the VM's start is even attempted. */
const restartTaskPattern = /^(?:qm|vz)(?:reboot|reset|start)$/;
/** How long an unfinished restart postpones the report of a stop. */
const maxRestartMs = 10 * 60_000;

type ObservedNode = Pick<ClusterNode, 'name' | 'online' | 'statistics' | 'bootedAtMs'>;

/** A guest that has stopped, and the evidence for deciding whether that was requested. */
export interface TrackedStop extends UnexpectedStop {
  readonly node: string | null;
  /** When the guest was last seen running, or `null` if that is unknown. */
  readonly afterMs: number | null;
  /** When the guest was first seen running. */
  readonly runningSinceMs: number;
  /** Since when the guest has been stopped without a backup lock. `null` while it has the lock. */
  unlockedSinceMs: number | null;
  isConfirmed: boolean;
}

/**
 * Tracks guests that stopped without a matching task. They crashed, were shut down from inside, or did not start
 * again with their node or after a reboot.
 */
export class UnexpectedStopDetector {
  /**
   * Guests that were last reported as running, by VMID. The value is the time of that report if the node has stopped
   * responding, otherwise `null`.
   */
  readonly #running = new Map<number, number | null>();
  readonly #runningSince = new Map<number, number>();
  readonly #stops = new Map<number, TrackedStop>();
  /** Stops that were confirmed by other evidence than the current task list, as before a restart. */
  readonly #finalStops = new WeakSet<TrackedStop>();
  #previousGuests: readonly Guest[] = [];
  #hadUnlisted = false;
  #offlineNodes: ReadonlySet<string | null> = new Set();
  /** When each listed task was first seen finished, by UPID. This does not depend on the clocks of the nodes. */
  #finishedMs: ReadonlyMap<string, number> = new Map();
  /** The times of the last two reads of the guest list. */
  #readAtMs: number | null = null;
  #previousReadMs: number | null = null;
  readonly #isStartingGuests: (node: string) => boolean;

  /** @param isStartingGuests whether the guests of a node that has booted may still be waiting for their turn. */
  constructor(isStartingGuests: (node: string) => boolean = () => false) {
    this.#isStartingGuests = isStartingGuests;
  }

  get list(): readonly UnexpectedStop[] {
    return [...this.#stops.values()]
      .filter(({ isConfirmed }) => isConfirmed)
      .map(({ vmid, sinceMs, isAfterRestart }) => ({
        vmid,
        sinceMs,
        ...(isAfterRestart && { isAfterRestart }),
      }));
  }

  /** The stops that have not yet been classified as requested or unexpected. */
  get unexplained(): readonly TrackedStop[] {
    return [...this.#stops.values()].filter(({ isConfirmed }) => !isConfirmed);
  }

  /** The VMIDs of {@link unexplained}. */
  get pending(): readonly number[] {
    return this.unexplained.map(({ vmid }) => vmid);
  }

  /**
   * Processes the current guests. Unchanged guests must be the same objects as before.
   *
   * @param readAtMs when Proxmox reported them, or `null` if it never has.
   * @param unlisted the guests that may exist although they are not listed.
   */
  observe(
    guests: readonly Guest[],
    nowMs: number,
    readAtMs: number | null,
    nodes: readonly ObservedNode[] = [],
    unlisted: ReadonlySet<number> = new Set(),
  ): void {
    const seen = this.#previousGuests;
    const offline = new Set<string | null>(
      nodes
        .filter(({ online, statistics }) => online === false || statistics?.state === 'stale')
        .map(({ name }) => name),
    );
    const previouslyOffline = this.#offlineNodes;
    this.#offlineNodes = offline;
    const hasMembershipChanged =
      offline.size !== previouslyOffline.size || [...offline].some((name) => !previouslyOffline.has(name));
    if (readAtMs !== this.#readAtMs) this.#previousReadMs = this.#readAtMs;
    this.#readAtMs = readAtMs;
    this.#previousGuests = guests;
    guests.forEach((guest, index) => {
      if ((hasMembershipChanged || guest !== seen[index]) && !isTestCopy(guest))
        this.#observeGuest(guest, nodes, nowMs);
    });
    const mayHaveRemovals = guests.length !== seen.length || this.#hadUnlisted;
    this.#hadUnlisted = unlisted.size > 0;
    for (const vmid of unlisted)
      if (this.#running.get(vmid) === null) this.#running.set(vmid, this.#previousReadMs);
    if (!mayHaveRemovals || readAtMs === null) return;
    const listed = new Set(guests.map(({ vmid }) => vmid));
    for (const known of [this.#stops, this.#running, this.#runningSince])
      for (const vmid of known.keys()) if (!listed.has(vmid) && !unlisted.has(vmid)) known.delete(vmid);
  }

  /**
   * Discards stops that a task explains, whether it stopped the guest or its whole node, and confirms the others.
   *
   * @param history supplies the tasks that a burst has pushed out of the cluster's list.
   */
  evaluate(listed: readonly ClusterTask[], nowMs: number, history?: TaskIndex): void {
    const upids = new Set(listed.map(({ upid }) => upid));
    const dropped = [...this.#stops.values()].flatMap(({ vmid, afterMs, sinceMs }) =>
      (history?.of(vmid) ?? []).filter(
        ({ upid, endMs }) => !upids.has(upid) && (endMs ?? 0) >= (afterMs ?? sinceMs) - statusLagMs,
      ),
    );
    const tasks = [...listed, ...dropped];
    const before = this.#finishedMs;
    this.#finishedMs = new Map(
      tasks.flatMap(({ upid, endMs }) => (endMs === null ? [] : [[upid, before.get(upid) ?? nowMs]])),
    );
    for (const stop of this.#stops.values()) {
      if (this.#finalStops.has(stop)) continue;
      const seen = { ...stop, atMs: stop.sinceMs };
      const stopTasks = tasks.filter(
        (task) =>
          explainsStop(task, seen, nowMs) &&
          !this.#hasRunSince(task, stop, tasks) &&
          !isMigrationCleanup(task, tasks, stop.node),
      );
      // A backup restores the guest's previous state. It temporarily runs a stopped VM to read its disks.
      const wasRequested = stopTasks.some(({ type, status, startMs }) =>
        type === 'vzdump'
          ? stop.runningSinceMs > startMs - backupMarginMs &&
            startMs < stop.sinceMs &&
            !this.#isContainer(stop)
          : !restartTaskPattern.test(type) &&
            (!stopsGuestAsStep({ type }) || hasTaskSucceeded({ status })) &&
            findStartsAfter(startMs, stop, tasks).length === 0,
      );
      const dueMs =
        stopTasks.length === 0
          ? stop.sinceMs + (stop.isAfterRestart ? bootGraceMs : taskListDelayMs)
          : Math.max(
              stop.unlockedSinceMs ?? this.#lastEndMs(stopTasks, nowMs),
              this.#lastEndMs(stopTasks.filter(stopsGuestAsStep), nowMs),
              this.#restartEndMs(stop, tasks, nowMs),
            ) + backupMarginMs;
      if (wasRequested || (!stop.isConfirmed && mayBeMissingFromTaskList(listed, stop)))
        this.#stops.delete(stop.vmid);
      else if (nowMs >= dueMs && !(stop.isAfterRestart && this.#isStartingGuests(stop.node ?? '')))
        stop.isConfirmed = true;
    }
  }

  /** Records a guest that stopped so soon after its start that it was never seen running. */
  recordExit({ vmid, node }: Guest, nowMs: number): void {
    if (this.#stops.has(vmid)) return;
    const stop = {
      vmid,
      node,
      sinceMs: nowMs,
      afterMs: null,
      runningSinceMs: nowMs,
      unlockedSinceMs: nowMs,
      isConfirmed: true,
    };
    this.#stops.set(vmid, stop);
    this.#finalStops.add(stop);
  }

  /** Returns the guests that were last seen running, and the stops. */
  save(): { readonly running: number[]; readonly stops: TrackedStop[] } {
    return { running: [...this.#running.keys()], stops: [...this.#stops.values()] };
  }

  /** Restores an earlier result of {@link save}, so that a guest that has crashed since then is detected. */
  restore({ running, stops }: ReturnType<UnexpectedStopDetector['save']>, savedAtMs: number): void {
    for (const vmid of running) {
      this.#running.set(vmid, savedAtMs);
      this.#runningSince.set(vmid, savedAtMs);
    }
    for (const stop of stops) {
      this.#stops.set(stop.vmid, stop);
      if (stop.isConfirmed) this.#finalStops.add(stop);
    }
  }

  /** Shifts the stored timestamps after the system clock was changed. */
  shift(byMs: number): void {
    const shift = shiftBy(byMs);
    for (const [vmid, lastMs] of this.#running) this.#running.set(vmid, shift(lastMs));
    for (const [vmid, stop] of this.#stops)
      this.#stops.set(vmid, {
        ...stop,
        sinceMs: stop.sinceMs + byMs,
        afterMs: shift(stop.afterMs),
        runningSinceMs: stop.runningSinceMs + byMs,
        unlockedSinceMs: shift(stop.unlockedSinceMs),
      });
    for (const [vmid, sinceMs] of this.#runningSince) this.#runningSince.set(vmid, sinceMs + byMs);
    this.#finishedMs = new Map([...this.#finishedMs].map(([upid, atMs]) => [upid, atMs + byMs]));
    this.#readAtMs = shift(this.#readAtMs);
    this.#previousReadMs = shift(this.#previousReadMs);
  }

  #isContainer(stop: TrackedStop): boolean {
    return this.#previousGuests.some(({ vmid, kind }) => vmid === stop.vmid && kind === 'lxc');
  }

  /** Returns the last time at which one of these tasks was running. A killed backup leaves its lock behind. */
  #lastEndMs(tasks: readonly ClusterTask[], nowMs: number): number {
    return Math.max(...tasks.map(({ upid }) => this.#finishedMs.get(upid) ?? nowMs));
  }

  /** Returns the last time at which a task was still restarting a stopped guest. */
  #restartEndMs(stop: TrackedStop, tasks: readonly ClusterTask[], nowMs: number): number {
    const endsMs = tasks
      .filter(({ vmid, type }) => vmid === stop.vmid && restartTaskPattern.test(type))
      .map(({ upid }) => this.#finishedMs.get(upid) ?? nowMs);
    return Math.min(Math.max(stop.sinceMs, ...endsMs), stop.sinceMs + maxRestartMs);
  }

  /** Whether a guest was seen running well after a task had ended, so that the task did not stop it. */
  #hasRunSince(
    { upid, type, startMs, endMs, status }: ClusterTask,
    stop: TrackedStop,
    tasks: readonly ClusterTask[],
  ): boolean {
    const { afterMs, runningSinceMs } = stop;
    if (endMs === null || afterMs === null) return false;
    if (type === 'vzdump' && endMs + backupMarginMs < afterMs) return true;
    const finishedMs = this.#finishedMs.get(upid) ?? afterMs;
    // A guest can still obey a shutdown request after its task has timed out, but not after its next start.
    const isPending = type.endsWith('shutdown') && status !== 'OK' && runningSinceMs < finishedMs;
    return isPending
      ? findStartsAfter(startMs, stop, tasks).some((start) => this.#hasRunSince(start, stop, tasks))
      : finishedMs + statusLagMs < afterMs;
  }

  /** Records a guest's status. Guests on an unresponsive node keep their last known state. */
  #observeGuest(
    { vmid, status, node, lock, haState }: Guest,
    nodes: readonly ObservedNode[],
    nowMs: number,
  ): void {
    const lastMs = this.#running.get(vmid);
    if (status === 'stopped' && haState === 'error') {
      // Its failed start is the cause, even after the guest is removed from HA.
      for (const known of [this.#stops, this.#running, this.#runningSince]) known.delete(vmid);
    } else if (status === 'stopped') {
      const known = this.#stops.get(vmid);
      const unlockedSinceMs = lock === 'backup' ? null : (known?.unlockedSinceMs ?? nowMs);
      if (known !== undefined) known.unlockedSinceMs = unlockedSinceMs;
      if (lastMs === undefined) return;
      const runningSinceMs = this.#runningSince.get(vmid) ?? nowMs;
      this.#runningSince.delete(vmid);
      this.#running.delete(vmid);
      const afterMs = lastMs ?? this.#previousReadMs;
      const bootedAtMs = nodes.find(({ name }) => name === node)?.bootedAtMs ?? 0;
      this.#stops.set(vmid, {
        ...(bootedAtMs > Math.max(runningSinceMs, (afterMs ?? 0) - statusLagMs) && { isAfterRestart: true }),
        vmid,
        node,
        sinceMs: nowMs,
        afterMs,
        runningSinceMs,
        unlockedSinceMs,
        isConfirmed: false,
      });
    } else if (this.#offlineNodes.has(node) && lastMs !== undefined) {
      // Proxmox repeats the last status of a guest on an offline node for minutes.
      if (lastMs === null) this.#running.set(vmid, this.#previousReadMs);
    } else if (status !== null && status !== 'unknown') {
      if (lastMs === undefined) this.#runningSince.set(vmid, nowMs);
      this.#running.set(vmid, null);
      this.#stops.delete(vmid);
    } else if (lastMs === null) this.#running.set(vmid, this.#previousReadMs);
  }
}

/** Returns the starts of a guest between the beginning of a task and its observed stop, which the task then did not cause. */
function findStartsAfter(
  taskStartMs: number,
  stop: TrackedStop,
  tasks: readonly ClusterTask[],
): ClusterTask[] {
  return tasks.filter(
    ({ vmid, type, status, startMs }) =>
      vmid === stop.vmid &&
      /^(?:qm|vz)start$/.test(type) &&
      /^(?:OK$|WARNINGS)/.test(status ?? '') &&
      startMs > taskStartMs &&
      startMs <= stop.sinceMs,
  );
}

/** Whether a task from the time of the stop may have dropped out of the task list. */
function mayBeMissingFromTaskList(
  tasks: readonly ClusterTask[],
  { node, sinceMs, afterMs }: TrackedStop,
): boolean {
  if (afterMs === null || sinceMs - afterMs < longGapMs) return false;
  const listed = tasks.filter((task) => task.node === node);
  return listed.length >= listedTasksPerNode && listed.every(({ startMs }) => startMs > afterMs);
}
