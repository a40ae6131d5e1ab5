import { type Clock, delay } from '../../../../base/clock.ts';

/** Retries the database calls of a run during a database outage. */

/** Runs idempotent work, and retries it until the store is available. */
export type RetryOnStoreOutage = <T>(work: () => Promise<T>) => Promise<T>;

export interface StoreRetryOptions {
  readonly clock: Clock;
  /** Whether an error means that the database server did not respond. */
  readonly isStoreUnavailable: (error: unknown) => boolean;
  readonly isStopped: () => boolean;
}

/** Delay between attempts. */
const retryDelayMs = 500;

/**
 * Creates the retry function that lets a run survive a database restart. No other process could continue the run in
 * the meantime anyway. Ownership of the run is checked once the store responds again.
 */
export function createStoreRetry({
  clock,
  isStoreUnavailable,
  isStopped,
}: StoreRetryOptions): RetryOnStoreOutage {
  return async (work) => {
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (!isStoreUnavailable(error) || isStopped()) throw error;
      }
      await delay(clock, retryDelayMs);
    }
  };
}
