import type { Clock } from '../../base/clock.ts';

/** Spreads the filling of caches over several turns of the event loop. */

/**
 * Fills caches, and yields after each short step. It starts from the beginning in every turn, so that it also refills
 * what a change has invalidated meanwhile. A step whose result is still cached must therefore be cheap.
 */
export type Preparation = () => Iterable<void>;

/** After this many turns, the work that waits for a preparation runs anyway, and computes the rest itself. */
export const maxPreparationTurns = 40;

const timeSliceMs = 10;

/** Runs a preparation for one turn, and returns whether it is complete. */
export function prepareForOneTurn(clock: Clock, preparation: Preparation): boolean {
  const endMs = clock.monotonicMs() + timeSliceMs;
  for (const _step of preparation()) if (clock.monotonicMs() >= endMs) return false;
  return true;
}
