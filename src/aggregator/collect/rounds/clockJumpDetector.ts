import type { Clock } from '../../../base/clock.ts';

/** Detects when the system clock is set back. */

/** Smaller changes are routine clock corrections. */
const toleranceMs = 1_000;

/** Detects when the system clock is set back. A forward jump may be a suspend, during which time did pass. */
export class ClockJumpDetector {
  readonly #clock: Clock;
  #offsetMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#offsetMs = this.#currentOffset();
  }

  /** Returns how many milliseconds the clock was set back since the last check, or 0. */
  check(): number {
    const before = this.#offsetMs;
    this.#offsetMs = this.#currentOffset();
    const jumpMs = before - this.#offsetMs;
    return jumpMs > toleranceMs ? jumpMs : 0;
  }

  #currentOffset(): number {
    return this.#clock.now() - this.#clock.monotonicMs();
  }
}
