import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { storeMessages } from './storeMessages.ts';

/** Logs the start and the end of a database outage. */

/**
 * A restarting server can respond on one connection while it closes others, so recovery is logged only after this
 * delay.
 */
const recoveryDelayMs = 1_000;

/** Logs once when the database becomes unreachable, and once when it recovers. */
export class OutageLogger {
  readonly #clock: Clock;
  readonly #logger: Logger;
  #startedMs: number | null = null;
  #lastFailureMs = 0;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  recordFailure(error: unknown): void {
    this.#lastFailureMs = this.#clock.monotonicMs();
    if (this.#startedMs !== null) return;
    this.#startedMs = this.#lastFailureMs;
    this.#logger.error(storeMessages.logUnreachable(), {
      cause: error instanceof Error ? error.message : String(error),
    });
  }

  /** @param sentAtMs when the successful query was sent, on the monotonic clock. */
  recordSuccess(sentAtMs: number): void {
    if (this.#startedMs === null || sentAtMs - this.#lastFailureMs < recoveryDelayMs) return;
    const outageSeconds = Math.round((this.#lastFailureMs - this.#startedMs) / 1_000);
    this.#startedMs = null;
    this.#logger.info(storeMessages.logRecovered(), { outageSeconds });
  }
}
