import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';

/** A clock that follows the database server's time. */

/** The longest round trip that is precise enough to synchronize the clock. */
const maxRoundTripMs = 2_000;

/**
 * A clock that follows the database server. Leases, plans and keys expire at times that one process writes and
 * another reads, and their machines' clocks can differ by minutes. Between synchronizations it advances
 * monotonically. With SQLite, which is local to one machine, it is the system clock.
 */
export class StoreClock implements Clock {
  readonly #systemClock: Clock;
  readonly #readDatabaseTime: (() => Promise<number>) | null;
  #lastSync: { readonly timeMs: number; readonly atMs: number } | null = null;

  /** @param readDatabaseTime returns the database's time in epoch milliseconds. `null` for SQLite. */
  constructor(systemClock: Clock, readDatabaseTime: (() => Promise<number>) | null) {
    this.#systemClock = systemClock;
    this.#readDatabaseTime = readDatabaseTime;
  }

  now(): number {
    if (this.#lastSync === null) return this.#systemClock.now();
    return Math.round(this.#lastSync.timeMs + this.#systemClock.monotonicMs() - this.#lastSync.atMs);
  }

  monotonicMs(): number {
    return this.#systemClock.monotonicMs();
  }

  setTimeout(callback: () => void, delayMs: number): Disposable {
    return this.#systemClock.setTimeout(callback, delayMs);
  }

  /** Synchronizes with the database. If that fails, it rejects and the clock keeps running. */
  async sync(): Promise<void> {
    if (this.#readDatabaseTime === null) return;
    const sentAtMs = this.#systemClock.monotonicMs();
    const timeMs = await this.#readDatabaseTime();
    const roundTripMs = this.#systemClock.monotonicMs() - sentAtMs;
    if (this.#lastSync === null || roundTripMs <= maxRoundTripMs)
      this.#lastSync = { timeMs, atMs: sentAtMs + roundTripMs / 2 };
  }
}
