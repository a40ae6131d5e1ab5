import type { Clock } from '../../base/clock.ts';

/** How long changes are collected before a sync starts. */
const gatherMs = 500;

/** Seconds of idle time that NetBox gets for each second of comparison. */
const restFactor = 3;

/** How much idle time may be postponed. Single changes are synced immediately, and only a steady stream is delayed. */
const burstAllowanceMs = 120_000;

/** Throttles triggered syncs, so that a constantly changing fleet does not keep NetBox busy. */
export class SyncThrottle {
  readonly #clock: Clock;
  /** The monotonic time at which the idle time for all syncs so far ends. */
  #restedAtMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Records the duration of a comparison. Writes are not counted, because each is needed once regardless of the rate. */
  noteComparison(tookMs: number): void {
    const beganMs = this.#clock.monotonicMs() - tookMs;
    this.#restedAtMs = Math.max(this.#restedAtMs, beganMs) + (1 + restFactor) * tookMs;
  }

  /** The delay before a change that is detected now is synced. */
  get waitMs(): number {
    return Math.max(gatherMs, this.#restedAtMs - burstAllowanceMs - this.#clock.monotonicMs());
  }
}
