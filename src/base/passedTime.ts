import type { Clock } from './clock.ts';

/**
 * Measures elapsed time, including system sleep (when the monotonic clock may stop) and across backward changes of
 * the system time.
 */
export class PassedTime {
  readonly #clock: Clock;
  #seenMs: number;
  #seenMonotonicMs: number;
  #passedMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#seenMs = clock.now();
    this.#seenMonotonicMs = clock.monotonicMs();
  }

  /** Milliseconds since construction. */
  get ms(): number {
    const nowMs = this.#clock.now();
    const monotonicMs = this.#clock.monotonicMs();
    this.#passedMs += Math.max(nowMs - this.#seenMs, monotonicMs - this.#seenMonotonicMs);
    this.#seenMs = nowMs;
    this.#seenMonotonicMs = monotonicMs;
    return this.#passedMs;
  }
}
