import type { Guest } from '../../contract/model/guest.ts';
import { asksForStop, listedWithinMs, type UnaskedStop } from '../../contract/model/unaskedStop.ts';
import type { SeenTask } from '../history/historyStore.ts';
import { moveBy } from '../model/movedMoments.ts';

/** Where guests were not looked at for longer than this, the task may have left its list, milliseconds. */
const longMs = 10 * 60_000;

/** How many tasks of a node the list of its cluster holds, the newest. */
const listedPerNode = 25;

/** How long after a backup its guest may still be reported off, and how far clocks may differ, milliseconds. */
const backupMarginMs = 60_000;

interface Stop extends UnaskedStop {
  readonly node: string | null;
  readonly afterMs: number | null;
  /** When it was first seen running. */
  readonly ranSinceMs: number;
  /** Since when it is off without the lock of a backup; `null` while it has that. */
  freeSinceMs: number | null;
  isJudged: boolean;
}

/**
 * Guests that ran and are off although no task of Proxmox asked for it: they crashed, were shut down from inside, or did not
 * come back with their node.
 */
export class UnaskedStops {
  /** Guests that ran when their node last reported them, by VMID: when that was if it is silent since, else `null`. */
  readonly #running = new Map<number, number | null>();
  readonly #runningSince = new Map<number, number>();
  readonly #stops = new Map<number, Stop>();
  #seen: readonly Guest[] = [];
  /** When the list of guests was last read, and the time before that. */
  #readAtMs: number | null = null;
  #readBeforeMs: number | null = null;

  get list(): readonly UnaskedStop[] {
    return [...this.#stops.values()]
      .filter(({ isJudged }) => isJudged)
      .map(({ vmid, sinceMs }) => ({ vmid, sinceMs }));
  }

  /**
   * Takes the guests as they are now; those that did not change are the same objects as before.
   *
   * @param readAtMs when Proxmox reported them; `null` before it ever did.
   */
  look(guests: readonly Guest[], nowMs: number, readAtMs: number | null): void {
    const seen = this.#seen;
    if (readAtMs !== this.#readAtMs) this.#readBeforeMs = this.#readAtMs;
    this.#readAtMs = readAtMs;
    this.#seen = guests;
    guests.forEach((guest, index) => {
      if (guest !== seen[index]) this.#lookAt(guest, nowMs);
    });
    if (this.#stops.size === 0 || guests.length === seen.length) return;
    const present = new Set(guests.map(({ vmid }) => vmid));
    for (const vmid of this.#stops.keys()) if (!present.has(vmid)) this.#stops.delete(vmid);
  }

  /** Drops what somebody asked for: a task that stops the guest around that time, or one that stops a whole node. */
  judge(tasks: readonly SeenTask[], nowMs: number): void {
    for (const stop of this.#stops.values()) {
      const seen = { ...stop, atMs: stop.sinceMs };
      const asking = tasks.filter((task) => asksForStop(task, seen, nowMs));
      // A backup leaves a guest as it found it. It runs a machine that was off for as long as it reads its disks.
      const isAsked = asking.some(
        ({ type, startMs }) =>
          type !== 'vzdump' || (stop.ranSinceMs > startMs - backupMarginMs && startMs < stop.sinceMs),
      );
      const dueMs =
        asking.length === 0 ? stop.sinceMs + listedWithinMs : (stop.freeSinceMs ?? nowMs) + backupMarginMs;
      if (isAsked || (!stop.isJudged && mayBeForgotten(tasks, stop))) this.#stops.delete(stop.vmid);
      else if (nowMs >= dueMs) stop.isJudged = true;
    }
  }

  /** Moves what is remembered by a number of milliseconds, because the machine's time was set. */
  move(byMs: number): void {
    const move = moveBy(byMs);
    for (const [vmid, lastMs] of this.#running) this.#running.set(vmid, move(lastMs));
    for (const [vmid, stop] of this.#stops)
      this.#stops.set(vmid, {
        ...stop,
        sinceMs: stop.sinceMs + byMs,
        afterMs: move(stop.afterMs),
        ranSinceMs: stop.ranSinceMs + byMs,
        freeSinceMs: move(stop.freeSinceMs),
      });
    for (const [vmid, sinceMs] of this.#runningSince) this.#runningSince.set(vmid, sinceMs + byMs);
    this.#readAtMs = move(this.#readAtMs);
    this.#readBeforeMs = move(this.#readBeforeMs);
  }

  /** A silent node's guests keep what they were known as. */
  #lookAt({ vmid, status, node, lock }: Guest, nowMs: number): void {
    const lastMs = this.#running.get(vmid);
    if (status === 'stopped') {
      const known = this.#stops.get(vmid);
      const freeSinceMs = lock === 'backup' ? null : (known?.freeSinceMs ?? nowMs);
      if (known !== undefined) known.freeSinceMs = freeSinceMs;
      if (lastMs === undefined) return;
      const ranSinceMs = this.#runningSince.get(vmid) ?? nowMs;
      this.#runningSince.delete(vmid);
      this.#running.delete(vmid);
      const afterMs = lastMs ?? this.#readBeforeMs;
      this.#stops.set(vmid, {
        vmid,
        node,
        sinceMs: nowMs,
        afterMs,
        ranSinceMs,
        freeSinceMs,
        isJudged: false,
      });
    } else if (status !== null && status !== 'unknown') {
      if (lastMs === undefined) this.#runningSince.set(vmid, nowMs);
      this.#running.set(vmid, null);
      this.#stops.delete(vmid);
    } else if (lastMs === null) this.#running.set(vmid, this.#readBeforeMs);
  }
}

/** Whether a task from the time in which the guest went off may no longer be listed. */
function mayBeForgotten(tasks: readonly SeenTask[], { node, sinceMs, afterMs }: Stop): boolean {
  if (afterMs === null || sinceMs - afterMs < longMs) return false;
  const listed = tasks.filter((task) => task.node === node);
  return listed.length >= listedPerNode && listed.every(({ startMs }) => startMs > afterMs);
}
