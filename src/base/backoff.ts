/** Exponential backoff with jitter. */

export interface BackoffOptions {
  /** Delay before the first retry, in milliseconds. */
  readonly baseMs: number;
  /** Upper bound of any delay, in milliseconds. */
  readonly maxMs: number;
  /** Returns a number in [0, 1). Injected so that tests are repeatable. */
  readonly random: () => number;
}

/**
 * Returns the delay before retry number `attempt` (1 for the first). The delay doubles up to `maxMs` and is randomly
 * shortened by up to half, so that clients of the same server do not all retry at once.
 */
export function backoffDelayMs(attempt: number, options: BackoffOptions): number {
  const exponent = Math.min(Math.max(attempt, 1) - 1, 30);
  const ceiling = Math.min(options.maxMs, options.baseMs * 2 ** exponent);
  return Math.round(ceiling / 2 + (ceiling / 2) * options.random());
}
