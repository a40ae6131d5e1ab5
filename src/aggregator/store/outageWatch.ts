import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { storeMessages } from './storeMessages.ts';

/**
 * A restarting server can respond on one connection while it closes others, so recovery is logged only after this
 * delay.
 */
const settledMs = 1_000;

/** Logs once when the database becomes unreachable, and once when it recovers. */
export class OutageWatch {
  readonly #clock: Clock;
  readonly #logger: Logger;
  #beganMs: number | null = null;
  #lastFailureMs = 0;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  noteFailure(error: unknown): void {
    this.#lastFailureMs = this.#clock.monotonicMs();
    if (this.#beganMs !== null) return;
    this.#beganMs = this.#lastFailureMs;
    this.#logger.error(storeMessages.logUnreachable(), {
      cause: error instanceof Error ? error.message : String(error),
    });
  }

  /** @param sentAtMs when the successful query was sent, on the monotonic clock. */
  noteAnswer(sentAtMs: number): void {
    if (this.#beganMs === null || sentAtMs - this.#lastFailureMs < settledMs) return;
    const outageS = Math.round((this.#lastFailureMs - this.#beganMs) / 1_000);
    this.#beganMs = null;
    this.#logger.info(storeMessages.logRecovered(), { outageS });
  }
}
