import { backoffDelayMs } from '../../base/backoff.ts';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { GuestPace } from './guestPace.ts';
import { type FailureScope, GuestQueue, type PlacedGuest, type QueuedGuest } from './guestQueue.ts';
import { withLimit } from './withLimit.ts';

/** What was read of a guest last. */
export interface GuestReading<T> {
  readonly value: T;
  readonly readAtMs: number;
}

export interface GuestReaderOptions<T> {
  /** Reads one guest; rejects when that is not possible now. @param path `/nodes/{node}/{qemu|lxc}/{vmid}` */
  readonly read: (path: string, guest: PlacedGuest) => Promise<T>;
  readonly clock: Clock;
  readonly random: () => number;
  /** Something else is known now. */
  readonly changed: () => void;
  /** A guest is read anew after about this long, milliseconds. */
  readonly rereadMs: number | ((value: T) => number);
  /** Shared by the readers of one cluster. Left out: there is no other. */
  readonly turns?: ReadingTurns;
}

/**
 * When any reader of a cluster last began with a guest that nobody waits for, on the monotonic clock. They take turns: at the same time
 * each would need a connection of its own, and in between it would be closed for lack of calls.
 */
export interface ReadingTurns {
  lastStartMs: number;
  /** Whether a list of the cluster is being read, which has the connection then. */
  readonly isBusy: () => boolean;
}

export function createReadingTurns(isBusy: () => boolean = () => false): ReadingTurns {
  return { lastStartMs: Number.NEGATIVE_INFINITY, isBusy };
}

/** Where guests can be read now. */
export interface GuestPlaces {
  /** Names of the nodes that are. */
  readonly online: ReadonlySet<string>;
  /** Whether the cluster can be read at all. */
  readonly isReadable: boolean;
}

/** How many guests of a cluster are read at once. */
const inFlightLimit = 4;

/** Pauses after failures of one guest, of a node, and of the cluster, milliseconds. */
const guestPause = { baseMs: 30_000, maxMs: 30 * 60_000 };
const placePause = { baseMs: 15_000, maxMs: 5 * 60_000 };

/**
 * Where many clusters are read, they begin on a common beat, milliseconds: a call that has a turn of the process to itself costs
 * more than one among others.
 */
const beatMs = 250;

/** How long readings are gathered before they are reported once no more are due, milliseconds. */
const gatherMs = 300;

/**
 * Reads something of guests beside the rounds: a few at a time while it is switched on, and those that a request asks for. What
 * cannot be read stays as it was known.
 */
export class GuestReader<T> implements Disposable {
  readonly #options: GuestReaderOptions<T>;
  readonly #queue: GuestQueue;
  readonly #turns: ReadingTurns;
  readonly #readings = new Map<number, GuestReading<T>>();
  readonly #idleWaits = new Set<() => void>();
  readonly #catchingUp = new Set<() => void>();
  #on = false;
  #inFlight = 0;
  #lastStartMs = Number.NEGATIVE_INFINITY;
  #timer: Disposable | null = null;
  #telling: Disposable | null = null;
  #disposed = false;
  /** Shared by the clusters of a fleet. */
  pace = new GuestPace();

  constructor(options: GuestReaderOptions<T>) {
    this.#options = options;
    this.#queue = new GuestQueue(options.clock, options.random);
    this.#turns = options.turns ?? createReadingTurns();
  }

  /** What was read, by VMID. */
  get readings(): ReadonlyMap<number, GuestReading<T>> {
    return this.#readings;
  }

  /** While on, everything that is due is read. */
  setOn(on: boolean): void {
    this.#on = on;
    this.#pump();
  }

  /** Takes the guests that are to be known as they are now. */
  note(guests: readonly PlacedGuest[], places: GuestPlaces): void {
    const gone = this.#queue.setGuests(guests, places);
    for (const vmid of gone) this.#readings.delete(vmid);
    this.#pump();
  }

  /** A task that may have changed the configuration has ended. */
  noteChanged(vmids: Iterable<number>): void {
    for (const vmid of vmids) this.#queue.makeDue(vmid);
    this.#pump();
  }

  /**
   * Reads what is not known, or too old, of these guests. Resolves when all were tried, at the latest after the limit; what
   * is late by then is taken when it comes.
   */
  async ensure(vmids: Iterable<number>, limitMs: number): Promise<void> {
    for (const vmid of vmids) this.#queue.ask(vmid);
    this.#pump();
    const tried = new Promise<void>((resolve) => {
      if (!this.#isAsked) resolve();
      else this.#idleWaits.add(resolve);
    });
    await withLimit(tried, this.#options.clock, limitMs);
  }

  /** Resolves when everything that is due was tried, at its pace, at the latest after the limit. */
  async caughtUp(limitMs: number): Promise<void> {
    const tried = new Promise<void>((resolve) => {
      if (this.#isReading) this.#catchingUp.add(resolve);
      else resolve();
    });
    await withLimit(tried, this.#options.clock, limitMs);
  }

  dispose(): void {
    this.#disposed = true;
    this.pace.note(this, false);
    this.#timer?.dispose();
    this.#telling?.dispose();
    this.#endWaits();
    this.#endCatchingUp();
  }

  get #isAsked(): boolean {
    return !this.#disposed && this.#queue.hasAsked;
  }

  #endWaits(): void {
    for (const resolve of this.#idleWaits) resolve();
    this.#idleWaits.clear();
  }

  #endCatchingUp(): void {
    for (const resolve of this.#catchingUp) resolve();
    this.#catchingUp.clear();
  }

  /** Starts what may start now, and sets the timer for what comes later. */
  #pump(): void {
    this.#timer?.dispose();
    this.#timer = null;
    if (this.#disposed) return;
    const nowMs = this.#options.clock.monotonicMs();
    const { paceMs } = this.pace;
    while (this.#inFlight < inFlightLimit) {
      const next = this.#queue.take(
        this.#on ? 'all' : 'asked',
        nowMs,
        nowMs >= this.#nextStartMs(paceMs, nowMs),
      );
      if (next === null) break;
      if (!next.wasAsked) {
        this.#lastStartMs = nowMs;
        this.#turns.lastStartMs = nowMs;
      }
      void this.#read(next);
    }
    if (!this.#isAsked) this.#endWaits();
    if (this.#catchingUp.size > 0 && !this.#isReading) this.#endCatchingUp();
    const dueMs = this.#on ? this.#queue.nextDueMs(nowMs) : null;
    this.pace.note(this, dueMs !== null && dueMs <= nowMs + paceMs);
    if (dueMs === null || this.#inFlight >= inFlightLimit) return;
    const atMs = Math.max(dueMs, this.#nextStartMs(paceMs, nowMs));
    this.#timer = this.#options.clock.setTimeout(() => this.#pump(), Math.max(1, atMs - nowMs));
  }

  /** When the next one may be read that nobody waits for, on the monotonic clock. */
  #nextStartMs(paceMs: number, nowMs: number): number {
    const atMs = Math.max(this.#lastStartMs + paceMs, this.#turns.lastStartMs + paceMs / 2);
    if (paceMs < 2 * beatMs) return atMs;
    const onBeatMs = Math.round(atMs / beatMs) * beatMs;
    // Beside another call it would open a connection, which costs as much as ten calls. One that hangs is not waited out.
    const waits =
      nowMs >= onBeatMs && nowMs < onBeatMs + paceMs && (this.#inFlight > 0 || this.#turns.isBusy());
    return waits ? (Math.floor(nowMs / beatMs) + 1) * beatMs : onBeatMs;
  }

  async #read(task: QueuedGuest): Promise<void> {
    this.#inFlight += 1;
    const { clock, read, rereadMs } = this.#options;
    const { guest } = task;
    try {
      const path = `/nodes/${encodeURIComponent(guest.node)}/${guest.kind}/${guest.vmid}`;
      const value = await read(path, guest);
      // A guest that was removed meanwhile is not brought back.
      if (this.#queue.noteRead(task, typeof rereadMs === 'number' ? rereadMs : rereadMs(value))) {
        this.#readings.set(guest.vmid, { value, readAtMs: clock.now() });
        this.tellSoon();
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

  /** As long as more is read, the rounds take in what is known: a picture for every few guests would cost too much. */
  tellSoon(): void {
    if (this.#disposed) return;
    this.#telling ??= this.#options.clock.setTimeout(() => {
      this.#telling = null;
      if (!this.#isReading) this.#options.changed();
    }, gatherMs);
  }

  get #isReading(): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    const dueMs = this.#on ? this.#queue.nextDueMs(nowMs) : null;
    return this.#inFlight > 0 || (dueMs !== null && dueMs <= nowMs + this.pace.paceMs);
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
    // Mostly the node that has the configuration does not answer the one that was asked, or does so too late.
    default:
      return 'node';
  }
}
