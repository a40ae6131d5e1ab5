import { startedButStoppedState } from '../../domain/states/haResourceStates.ts';
import type { Interval } from './strips.ts';

/** Merges a guest's HA history and power state history into the intervals that its timeline bar shows. */

/** HA states that do not indicate whether the guest is running. */
const passiveHaStates: ReadonlySet<string> = new Set([
  '',
  'started',
  'stopped',
  'disabled',
  'ignored',
  'ignore',
  'freeze',
]);
/** HA states in which a guest is down until it is recovered on another node. */
const outageStates: ReadonlySet<string> = new Set(['fence', 'recovery']);

/**
 * Merges the two histories. HA keeps reporting a guest as started until its offline node is fenced, so the power
 * state takes precedence unless HA is acting on the guest.
 */
export function mergeGuestIntervals(ha: readonly Interval[], power: readonly Interval[]): Interval[] {
  const boundaries = [...new Set([...ha, ...power].flatMap(({ fromMs, toMs }) => [fromMs, toMs]))].sort(
    (a, b) => a - b,
  );
  const intervalAt = (intervals: readonly Interval[], ms: number): Interval | undefined =>
    intervals.find(({ fromMs, toMs }) => fromMs <= ms && ms < toMs);
  return boundaries.slice(0, -1).flatMap((fromMs, index) => {
    const toMs = boundaries[index + 1] ?? fromMs;
    const interval = pickInterval(intervalAt(ha, fromMs), intervalAt(power, fromMs), toMs - fromMs);
    return interval === undefined ? [] : [{ ...interval, fromMs, toMs }];
  });
}

function pickInterval(
  ha: Interval | undefined,
  power: Interval | undefined,
  durationMs: number,
): Interval | undefined {
  if (ha === undefined || ha.state === null) return power;
  if (power === undefined || power.state === null) return ha;
  if (outageStates.has(ha.rawState)) return { ...ha, state: { ...ha.state, tone: 'fail' } };
  if (!passiveHaStates.has(ha.rawState)) return ha;
  if (power.rawState === '') return ha;
  if (ha.rawState === 'started' && power.rawState === 'stopped')
    return { ...power, state: startedButStoppedState(0, durationMs) };
  return power;
}
