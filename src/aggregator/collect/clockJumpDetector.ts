import type { Clock } from '../../base/clock.ts';

/** Smaller changes are routine clock corrections. */
const usualMs = 1_000;

/** Detects when the system clock is set back. A forward jump may be a suspend, during which time did pass. */
export class ClockJumpDetector {
  readonly #clock: Clock;
  #aheadMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#aheadMs = this.#ahead();
  }

  /** Returns how many milliseconds the clock was set back since the last check, or 0. */
  check(): number {
    const before = this.#aheadMs;
    this.#aheadMs = this.#ahead();
    const backMs = before - this.#aheadMs;
    return backMs > usualMs ? backMs : 0;
  }

  #ahead(): number {
    return this.#clock.now() - this.#clock.monotonicMs();
  }
}
