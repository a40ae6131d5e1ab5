import { backoffDelayMs } from '../../base/backoff.ts';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { GuestReadThrottle } from './guestPace.ts';
import { type FailureScope, GuestQueue, type PlacedGuest, type QueuedGuest } from './guestQueue.ts';
import { withLimit } from './withLimit.ts';

/** One view of the guest configuration cache: a cached value per guest, refreshed at a limited rate. */

/** The last value read for a guest. */
export interface CachedGuestValue<T> {
  readonly value: T;
  readonly readAtMs: number;
}

export interface GuestReaderOptions<T> {
  /** Reads the value for one guest, or rejects. @param path `/nodes/{node}/{qemu|lxc}/{vmid}` */
  readonly read: (path: string, guest: PlacedGuest) => Promise<T>;
  readonly clock: Clock;
  readonly random: () => number;
  /** Called after a batch of values was updated. */
  readonly changed: () => void;
  /** The approximate time after which a guest is read again. */
  readonly rereadMs: number | ((value: T) => number);
  /** Shared by the background views of one cluster. */
  readonly turns?: SharedReadSchedule;
}

/**
 * Lets the views of a cluster alternate their background reads, so that they share one connection and keep it from
 * idling out. `lastStartMs` is on the monotonic clock.
 */
export interface SharedReadSchedule {
  lastStartMs: number;
  /** Whether a polling request is using the connection. */
  readonly isBusy: () => boolean;
}

/** Creates the schedule that the views of one cluster share. */
export function createSharedReadSchedule(isBusy: () => boolean = () => false): SharedReadSchedule {
  return { lastStartMs: Number.NEGATIVE_INFINITY, isBusy };
}

/** Where guests can currently be read. */
export interface GuestPlaces {
  /** The names of the online nodes. */
  readonly online: ReadonlySet<string>;
  /** Whether the cluster is reachable. */
  readonly isReadable: boolean;
}

/** The maximum number of concurrent reads per view. */
const inFlightLimit = 4;

/** The backoff after failures of one guest, and of a node or the cluster. */
const guestPause = { baseMs: 30_000, maxMs: 30 * 60_000 };
const placePause = { baseMs: 15_000, maxMs: 5 * 60_000 };

/** In a large fleet, reads are aligned to a common tick, because a request costs more CPU alone than in a batch. */
const beatMs = 250;

/** How long updates are batched before listeners are notified. */
const gatherMs = 300;

/**
 * Caches one value per guest. While enabled, it refreshes due guests a few at a time. Requested guests are read even
 * while it is disabled. A failed read keeps the previous value.
 */
export class GuestReader<T> implements Disposable {
  readonly #options: GuestReaderOptions<T>;
  readonly #queue: GuestQueue;
  readonly #turns: SharedReadSchedule;
  readonly #entries = new Map<number, CachedGuestValue<T>>();
  readonly #idleWaits = new Set<() => void>();
  readonly #catchingUp = new Set<() => void>();
  #on = false;
  #inFlight = 0;
  #lastStartMs = Number.NEGATIVE_INFINITY;
  #timer: Disposable | null = null;
  #notifyTimer: Disposable | null = null;
  #disposed = false;
  /** Shared by all clusters. */
  throttle = new GuestReadThrottle();

  constructor(options: GuestReaderOptions<T>) {
    this.#options = options;
    this.#queue = new GuestQueue(options.clock, options.random);
    this.#turns = options.turns ?? createSharedReadSchedule();
  }

  /** The cached values by VMID. */
  get entries(): ReadonlyMap<number, CachedGuestValue<T>> {
    return this.#entries;
  }

  /** Starts or stops refreshing due guests. */
  setOn(on: boolean): void {
    this.#on = on;
    this.#pump();
  }

  /** Replaces the list of guests that this view covers. */
  note(guests: readonly PlacedGuest[], places: GuestPlaces): void {
    const removed = this.#queue.setGuests(guests, places);
    for (const vmid of removed) this.#entries.delete(vmid);
    this.#pump();
  }

  /** Schedules these guests to be read again. */
  noteChanged(vmids: Iterable<number>): void {
    for (const vmid of vmids) this.#queue.makeDue(vmid);
    this.#pump();
  }

  /**
   * Reads those of the guests that are missing or stale. Resolves when all were attempted or the timeout expires.
   * Responses that arrive later are still cached.
   */
  async ensure(vmids: Iterable<number>, limitMs: number): Promise<void> {
    for (const vmid of vmids) this.#queue.request(vmid);
    this.#pump();
    const tried = new Promise<void>((resolve) => {
      if (!this.#hasRequests) resolve();
      else this.#idleWaits.add(resolve);
    });
    await withLimit(tried, this.#options.clock, limitMs);
  }

  /** Resolves when all due guests were attempted or the timeout expires. */
  async caughtUp(limitMs: number): Promise<void> {
    const tried = new Promise<void>((resolve) => {
      if (this.#isReading) this.#catchingUp.add(resolve);
      else resolve();
    });
    await withLimit(tried, this.#options.clock, limitMs);
  }

  dispose(): void {
    this.#disposed = true;
    this.throttle.note(this, false);
    this.#timer?.dispose();
    this.#notifyTimer?.dispose();
    this.#endWaits();
    this.#endCatchingUp();
  }

  get #hasRequests(): boolean {
    return !this.#disposed && this.#queue.hasRequests;
  }

  #endWaits(): void {
    for (const resolve of this.#idleWaits) resolve();
    this.#idleWaits.clear();
  }

  #endCatchingUp(): void {
    for (const resolve of this.#catchingUp) resolve();
    this.#catchingUp.clear();
  }

  /** Starts all reads that are allowed now, and sets a timer for the next one. */
  #pump(): void {
    this.#timer?.dispose();
    this.#timer = null;
    if (this.#disposed) return;
    const nowMs = this.#options.clock.monotonicMs();
    const { intervalMs } = this.throttle;
    while (this.#inFlight < inFlightLimit) {
      const next = this.#queue.take(
        this.#on ? 'all' : 'asked',
        nowMs,
        nowMs >= this.#nextStartMs(intervalMs, nowMs),
      );
      if (next === null) break;
      if (!next.wasRequested) {
        this.#lastStartMs = nowMs;
        this.#turns.lastStartMs = nowMs;
      }
      void this.#read(next);
    }
    if (!this.#hasRequests) this.#endWaits();
    if (this.#catchingUp.size > 0 && !this.#isReading) this.#endCatchingUp();
    const dueMs = this.#on ? this.#queue.nextDueMs(nowMs) : null;
    this.throttle.note(this, dueMs !== null && dueMs <= nowMs + intervalMs);
    if (dueMs === null || this.#inFlight >= inFlightLimit) return;
    const atMs = Math.max(dueMs, this.#nextStartMs(intervalMs, nowMs));
    this.#timer = this.#options.clock.setTimeout(() => this.#pump(), Math.max(1, atMs - nowMs));
  }

  /** Returns when the next background read may start, on the monotonic clock. */
  #nextStartMs(intervalMs: number, nowMs: number): number {
    const atMs = Math.max(this.#lastStartMs + intervalMs, this.#turns.lastStartMs + intervalMs / 2);
    if (intervalMs < 2 * beatMs) return atMs;
    const onBeatMs = Math.round(atMs / beatMs) * beatMs;
    // A concurrent request would open a second connection, which costs as much as ten requests. Wait, but for at most
    // one interval.
    const waits =
      nowMs >= onBeatMs && nowMs < onBeatMs + intervalMs && (this.#inFlight > 0 || this.#turns.isBusy());
    return waits ? (Math.floor(nowMs / beatMs) + 1) * beatMs : onBeatMs;
  }

  async #read(task: QueuedGuest): Promise<void> {
    this.#inFlight += 1;
    const { clock, read, rereadMs } = this.#options;
    const { guest } = task;
    try {
      const path = `/nodes/${encodeURIComponent(guest.node)}/${guest.kind}/${guest.vmid}`;
      const value = await read(path, guest);
      // Do not restore a guest that was removed during the request.
      if (this.#queue.noteRead(task, typeof rereadMs === 'number' ? rereadMs : rereadMs(value))) {
        this.#entries.set(guest.vmid, { value, readAtMs: clock.now() });
        this.scheduleNotification();
      }
    } catch (error) {
      this.#queue.noteFailure(task, scopeOf(error), (failures, scope) =>
        backoffDelayMs(failures, {
          ...(scope === 'guest' ? guestPause : placePause),
          random: this.#options.random,
        }),
      );
    } finally {
      this.#inFlight -= 1;
      this.#pump();
    }
  }

  /**
   * Notifies listeners once reading pauses. Until then the polling rounds pick up new values, because frequent
   * rebuilds are expensive.
   */
  scheduleNotification(): void {
    if (this.#disposed) return;
    this.#notifyTimer ??= this.#options.clock.setTimeout(() => {
      this.#notifyTimer = null;
      if (!this.#isReading) this.#options.changed();
    }, gatherMs);
  }

  get #isReading(): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    const dueMs = this.#on ? this.#queue.nextDueMs(nowMs) : null;
    return this.#inFlight > 0 || (dueMs !== null && dueMs <= nowMs + this.throttle.intervalMs);
  }
}

function scopeOf(error: unknown): FailureScope {
  if (!(error instanceof HttpFailure)) return 'guest';
  switch (error.code) {
    case 'forbidden':
    case 'httpError':
    case 'unexpectedShape':
    case 'invalidJson':
      return 'guest';
    case 'unauthorized':
    case 'rateLimited':
    case 'connectionRefused':
    case 'hostNotFound':
    case 'unreachable':
    case 'tlsUntrusted':
    case 'tlsFingerprintMismatch':
    case 'tlsToPlainPort':
    case 'plainToTlsPort':
    case 'tlsTooOld':
    case 'tlsHandshake':
    case 'secretUnavailable':
      return 'cluster';
    // Usually the guest's node is not responding to the proxying node.
    default:
      return 'node';
  }
}
