import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';

/** A slower response is too imprecise to synchronize with. */
const slowMs = 2_000;

/**
 * A clock that follows the database server. Leases, plans and keys expire at times that one process writes and
 * another reads, and their machines' clocks can differ by minutes. Between synchronizations it advances
 * monotonically. With SQLite, which is local to one machine, it is the system clock.
 */
export class StoreClock implements Clock {
  readonly #machine: Clock;
  readonly #readDatabaseTime: (() => Promise<number>) | null;
  #seen: { readonly timeMs: number; readonly atMs: number } | null = null;

  /** @param readDatabaseTime returns the database's time in epoch milliseconds. `null` for SQLite. */
  constructor(machine: Clock, readDatabaseTime: (() => Promise<number>) | null) {
    this.#machine = machine;
    this.#readDatabaseTime = readDatabaseTime;
  }

  now(): number {
    if (this.#seen === null) return this.#machine.now();
    return Math.round(this.#seen.timeMs + this.#machine.monotonicMs() - this.#seen.atMs);
  }

  monotonicMs(): number {
    return this.#machine.monotonicMs();
  }

  setTimeout(callback: () => void, delayMs: number): Disposable {
    return this.#machine.setTimeout(callback, delayMs);
  }

  /** Synchronizes with the database. If that fails, it rejects and the clock keeps running. */
  async renew(): Promise<void> {
    if (this.#readDatabaseTime === null) return;
    const sentAtMs = this.#machine.monotonicMs();
    const timeMs = await this.#readDatabaseTime();
    const tookMs = this.#machine.monotonicMs() - sentAtMs;
    if (this.#seen === null || tookMs <= slowMs) this.#seen = { timeMs, atMs: sentAtMs + tookMs / 2 };
  }
}
