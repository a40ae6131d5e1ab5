import type { Clock } from './clock.ts';

/**
 * Measures elapsed time, including system sleep (when the monotonic clock may stop) and across backward changes of
 * the system time.
 */
export class Stopwatch {
  readonly #clock: Clock;
  #lastWallMs: number;
  #lastMonotonicMs: number;
  #elapsedMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#lastWallMs = clock.now();
    this.#lastMonotonicMs = clock.monotonicMs();
  }

  /** Milliseconds since construction. */
  get ms(): number {
    const nowMs = this.#clock.now();
    const monotonicMs = this.#clock.monotonicMs();
    this.#elapsedMs += Math.max(nowMs - this.#lastWallMs, monotonicMs - this.#lastMonotonicMs);
    this.#lastWallMs = nowMs;
    this.#lastMonotonicMs = monotonicMs;
    return this.#elapsedMs;
  }
}
