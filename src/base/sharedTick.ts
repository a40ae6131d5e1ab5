import type { Clock } from './clock.ts';

/** The period of the tick that periodic work shares, so that an idle process wakes up once for all of it. */
export const tickMs = 2_000;

/** A timer can fire slightly early, and must not be set for the same tick again. */
const toleranceMs = 50;

/** Returns the delay until the last tick within an interval, or the interval itself if it is shorter than a tick. */
export function untilTick(clock: Pick<Clock, 'monotonicMs'>, intervalMs = tickMs): number {
  if (intervalMs < tickMs) return intervalMs;
  const nowMs = clock.monotonicMs();
  return Math.floor((nowMs + toleranceMs + intervalMs) / tickMs) * tickMs - nowMs;
}
