import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';

/** Checks a cluster's quorum and membership between polling rounds. */

export interface StatusCheckerOptions {
  readonly clock: Clock;
  readonly configuredIntervalMs: number;
  /** Returns the current interval between rounds. */
  readonly intervalMs: () => number;
  /** Resolves to whether the status differs from that of the last round. Never rejects. */
  readonly hasStatusChanged: () => Promise<boolean>;
  /** Starts a round now. */
  readonly startRound: () => void;
}

/**
 * The longest pause between checks. It is short enough to keep the connection alive, which is cheaper than
 * reconnecting.
 */
const maxPauseMs = 3_500;

/**
 * Reads a cluster's status between rounds while the poll interval is longer than configured, so that an outage is
 * detected as quickly as at the configured interval. It also does if one check keeps the connection open.
 */
export class StatusChecker {
  readonly #options: StatusCheckerOptions;
  #timer: Disposable | null = null;

  constructor(options: StatusCheckerOptions) {
    this.#options = options;
  }

  /**
   * Checks the status periodically until the next round, and starts that round early after a change or once the
   * interval has become shorter.
   *
   * @param delayMs the time until the next round.
   */
  start(delayMs: number): void {
    const { clock, configuredIntervalMs, intervalMs, hasStatusChanged, startRound } = this.#options;
    const initialIntervalMs = intervalMs();
    const savesHandshake = delayMs > maxPauseMs && delayMs <= 2 * maxPauseMs;
    if (initialIntervalMs <= configuredIntervalMs && !savesHandshake) return;
    const steps = Math.ceil(delayMs / Math.min(configuredIntervalMs, maxPauseMs));
    const check = async (step: number): Promise<void> => {
      const timer = this.#timer;
      const sentAtMs = clock.monotonicMs();
      const isDue = step / steps >= intervalMs() / initialIntervalMs || (await hasStatusChanged());
      if (this.#timer !== timer) return;
      if (isDue) startRound();
      else schedule(step + 1, clock.monotonicMs() - sentAtMs);
    };
    const schedule = (step: number, elapsedMs: number): void => {
      const pauseMs = Math.max(0, Math.ceil(delayMs / steps - elapsedMs));
      if (step < steps) this.#timer = clock.setTimeout(() => void check(step), pauseMs);
    };
    schedule(1, 0);
  }

  stop(): void {
    this.#timer?.dispose();
    this.#timer = null;
  }
}
