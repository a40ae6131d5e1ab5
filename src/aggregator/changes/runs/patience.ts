import { type Clock, delay } from '../../../base/clock.ts';

/** Does work that may be done again from its start, until the store answers. */
export type Patiently = <T>(work: () => Promise<T>) => Promise<T>;

export interface PatienceOptions {
  readonly clock: Clock;
  /** Whether work failed because the store's server did not answer. */
  readonly isStoreAway: (error: unknown) => boolean;
  readonly isStopped: () => boolean;
}

/** Pause between tries, milliseconds. */
const pauseMs = 500;

/**
 * What was begun is not given up because a database restarts: nobody else could go on with it meanwhile. Whether the run is
 * still ours is asked with the first answer.
 */
export function patience({ clock, isStoreAway, isStopped }: PatienceOptions): Patiently {
  return async (work) => {
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (!isStoreAway(error) || isStopped()) throw error;
      }
      await delay(clock, pauseMs);
    }
  };
}
