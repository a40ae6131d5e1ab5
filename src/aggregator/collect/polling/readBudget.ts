import type { Clock } from '../../../base/clock.ts';

/** A token bucket that limits the reads that requests may start, however large the fleet is and however many users ask. */
export class ReadBudget {
  readonly #clock: Clock;
  readonly #burst: number;
  readonly #intervalMs: number;
  /** When the budget was, or would have been, last empty. */
  #emptyAtMs = Number.NEGATIVE_INFINITY;

  /** @param intervalMs the time in which the budget regains one read, up to `burst`. */
  constructor(clock: Clock, burst: number, intervalMs: number) {
    this.#clock = clock;
    this.#burst = burst;
    this.#intervalMs = intervalMs;
  }

  /** Returns as many of the first items as may be read now. */
  take<T>(items: readonly T[]): T[] {
    const nowMs = this.#clock.monotonicMs();
    const creditMs = Math.min(nowMs - this.#emptyAtMs, this.#burst * this.#intervalMs);
    const taken = items.slice(0, Math.max(0, Math.floor(creditMs / this.#intervalMs)));
    this.#emptyAtMs = nowMs - creditMs + taken.length * this.#intervalMs;
    return taken;
  }
}
