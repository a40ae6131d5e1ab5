import type { Guest } from '../../contract/model/guest.ts';
import { explainsStop, taskListDelayMs, type UnexpectedStop } from '../../contract/model/unexpectedStop.ts';
import type { ClusterTask } from '../history/historyStore.ts';
import { shiftBy } from '../model/shiftTimestamps.ts';

/** Detects guests that stopped without a Proxmox task requesting it. */

/** After a longer gap in polling, the stop task may have dropped out of the task list. */
const longGapMs = 10 * 60_000;

/** The cluster's task list holds this many of each node's newest tasks. */
const listedTasksPerNode = 25;

/** Allows for a guest that is still reported as stopped after a backup, and for clock skew. */
const backupMarginMs = 60_000;

interface Stop extends UnexpectedStop {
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
 * again with their node.
 */
export class UnexpectedStopDetector {
  /**
   * Guests that were last reported as running, by VMID. The value is the time of that report if the node has stopped
   * responding, otherwise `null`.
   */
  readonly #running = new Map<number, number | null>();
  readonly #runningSince = new Map<number, number>();
  readonly #stops = new Map<number, Stop>();
  #previousGuests: readonly Guest[] = [];
  /** The times of the last two reads of the guest list. */
  #readAtMs: number | null = null;
  #previousReadMs: number | null = null;

  get list(): readonly UnexpectedStop[] {
    return [...this.#stops.values()]
      .filter(({ isConfirmed }) => isConfirmed)
      .map(({ vmid, sinceMs }) => ({ vmid, sinceMs }));
  }

  /**
   * Processes the current guests. Unchanged guests must be the same objects as before.
   *
   * @param readAtMs when Proxmox reported them, or `null` if it never has.
   */
  observe(guests: readonly Guest[], nowMs: number, readAtMs: number | null): void {
    const seen = this.#previousGuests;
    if (readAtMs !== this.#readAtMs) this.#previousReadMs = this.#readAtMs;
    this.#readAtMs = readAtMs;
    this.#previousGuests = guests;
    guests.forEach((guest, index) => {
      if (guest !== seen[index]) this.#observeGuest(guest, nowMs);
    });
    if (this.#stops.size === 0 || guests.length === seen.length) return;
    const existing = new Set(guests.map(({ vmid }) => vmid));
    for (const vmid of this.#stops.keys()) if (!existing.has(vmid)) this.#stops.delete(vmid);
  }

  /** Discards stops that a task explains, whether it stopped the guest or its whole node, and confirms the others. */
  evaluate(tasks: readonly ClusterTask[], nowMs: number): void {
    for (const stop of this.#stops.values()) {
      const seen = { ...stop, atMs: stop.sinceMs };
      const stopTasks = tasks.filter((task) => explainsStop(task, seen, nowMs));
      // A backup restores the guest's previous state. It temporarily runs a stopped VM to read its disks.
      const wasRequested = stopTasks.some(
        ({ type, startMs }) =>
          type !== 'vzdump' || (stop.runningSinceMs > startMs - backupMarginMs && startMs < stop.sinceMs),
      );
      const dueMs =
        stopTasks.length === 0
          ? stop.sinceMs + taskListDelayMs
          : (stop.unlockedSinceMs ?? nowMs) + backupMarginMs;
      if (wasRequested || (!stop.isConfirmed && mayHaveLeftTaskList(tasks, stop)))
        this.#stops.delete(stop.vmid);
      else if (nowMs >= dueMs) stop.isConfirmed = true;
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
    this.#readAtMs = shift(this.#readAtMs);
    this.#previousReadMs = shift(this.#previousReadMs);
  }

  /** Guests on an unresponsive node keep their last known state. */
  #observeGuest({ vmid, status, node, lock }: Guest, nowMs: number): void {
    const lastMs = this.#running.get(vmid);
    if (status === 'stopped') {
      const known = this.#stops.get(vmid);
      const unlockedSinceMs = lock === 'backup' ? null : (known?.unlockedSinceMs ?? nowMs);
      if (known !== undefined) known.unlockedSinceMs = unlockedSinceMs;
      if (lastMs === undefined) return;
      const runningSinceMs = this.#runningSince.get(vmid) ?? nowMs;
      this.#runningSince.delete(vmid);
      this.#running.delete(vmid);
      const afterMs = lastMs ?? this.#previousReadMs;
      this.#stops.set(vmid, {
        vmid,
        node,
        sinceMs: nowMs,
        afterMs,
        runningSinceMs,
        unlockedSinceMs,
        isConfirmed: false,
      });
    } else if (status !== null && status !== 'unknown') {
      if (lastMs === undefined) this.#runningSince.set(vmid, nowMs);
      this.#running.set(vmid, null);
      this.#stops.delete(vmid);
    } else if (lastMs === null) this.#running.set(vmid, this.#previousReadMs);
  }
}

/** Whether a task from the time of the stop may have dropped out of the task list. */
function mayHaveLeftTaskList(tasks: readonly ClusterTask[], { node, sinceMs, afterMs }: Stop): boolean {
  if (afterMs === null || sinceMs - afterMs < longGapMs) return false;
  const listed = tasks.filter((task) => task.node === node);
  return listed.length >= listedTasksPerNode && listed.every(({ startMs }) => startMs > afterMs);
}
