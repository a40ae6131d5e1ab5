import type { Clock } from '../../../base/clock.ts';
import type { Cluster } from '../../../contract/model/cluster.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import { shiftBy, shiftError } from '../model/shiftTimestamps.ts';

/** Tracks when a cluster was last read successfully, and its current failure. */
export class FreshnessTracker {
  readonly #clock: Clock;
  #lastSuccessMs: number | null = null;
  #lastSuccessMonotonicMs = Number.NEGATIVE_INFINITY;
  #lastAttemptMs: number | null = null;
  #failures = 0;
  #error: FleetError | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get error(): FleetError | null {
    return this.#error;
  }

  /** When all quorum lists were last read, in epoch milliseconds. */
  get lastSuccessMs(): number | null {
    return this.#lastSuccessMs;
  }

  /**
   * The time since the last success. It uses the larger value of two clocks, because the wall clock can be set back and the
   * monotonic clock stops while the machine sleeps.
   */
  get ageMs(): number {
    const wallClockAgeMs = this.#clock.now() - (this.#lastSuccessMs ?? Number.NEGATIVE_INFINITY);
    return Math.max(wallClockAgeMs, this.#clock.monotonicMs() - this.#lastSuccessMonotonicMs);
  }

  /** Records the error of an attempt. A repeated error keeps its original start time. */
  recordError(error: FleetError, nowMs: number): void {
    this.#lastAttemptMs = nowMs;
    this.#error = this.#error?.code === error.code ? { ...error, sinceMs: this.#error.sinceMs } : error;
  }

  /** Counts a failed round. A round can record several errors, but it counts only once. */
  countFailure(): void {
    this.#failures += 1;
  }

  /** Records an attempt without errors. It counts as a success only if no quorum list is still pending. */
  recordResponse(nowMs: number, isComplete: boolean): void {
    this.#lastAttemptMs = nowMs;
    this.#failures = 0;
    this.#error = null;
    if (!isComplete) return;
    this.#lastSuccessMs = nowMs;
    this.#lastSuccessMonotonicMs = this.#clock.monotonicMs();
  }

  /** Shifts the stored timestamps after the system clock was changed. */
  shift(byMs: number): void {
    const shift = shiftBy(byMs);
    this.#lastSuccessMs = shift(this.#lastSuccessMs);
    this.#error = shiftError(this.#error, shift);
  }

  toRecord(intervalMs: number): Cluster['freshness'] {
    return {
      lastSuccessMs: this.#lastSuccessMs,
      lastAttemptMs: this.#lastAttemptMs,
      consecutiveFailures: this.#failures,
      intervalMs,
      error: this.#error,
    };
  }
}
