import type { Clock } from '../../base/clock.ts';

/** Limits how often changes in Proxmox trigger a NetBox sync. */

/** How long changes are collected before a sync starts. */
const debounceMs = 500;

/** How many seconds to leave NetBox idle for each second that a comparison takes. */
const idleFactor = 3;

/**
 * How much idle time can accumulate as a backlog before syncs are delayed. Occasional changes are therefore synced
 * immediately, and only a steady stream is throttled.
 */
const burstAllowanceMs = 120_000;

/** Throttles triggered syncs, so that a constantly changing fleet does not keep NetBox busy. */
export class SyncThrottle {
  readonly #clock: Clock;
  /** The monotonic time at which the idle time for all syncs so far ends. */
  #idleUntilMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Records the duration of a comparison. Writes are not counted, because each is needed once regardless of the rate. */
  recordComparison(durationMs: number): void {
    const startedMs = this.#clock.monotonicMs() - durationMs;
    this.#idleUntilMs = Math.max(this.#idleUntilMs, startedMs) + (1 + idleFactor) * durationMs;
  }

  /** The delay before a change that is detected now is synced. */
  get waitMs(): number {
    return Math.max(debounceMs, this.#idleUntilMs - burstAllowanceMs - this.#clock.monotonicMs());
  }
}
