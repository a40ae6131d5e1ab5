import { startedButStoppedState } from '../../domain/states/haResourceStates.ts';
import type { Piece } from './strips.ts';

/** Merges a guest's HA history and its run state history into one strip. */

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
const isOutage: ReadonlySet<string> = new Set(['fence', 'recovery']);

/**
 * Merges the two histories. HA keeps reporting a guest as started until its offline node is fenced, so the run state
 * takes precedence unless HA is acting on the guest.
 */
export function guestPieces(ha: readonly Piece[], run: readonly Piece[]): Piece[] {
  const moments = [...new Set([...ha, ...run].flatMap(({ fromMs, toMs }) => [fromMs, toMs]))].sort(
    (a, b) => a - b,
  );
  const at = (pieces: readonly Piece[], ms: number): Piece | undefined =>
    pieces.find(({ fromMs, toMs }) => fromMs <= ms && ms < toMs);
  return moments.slice(0, -1).flatMap((fromMs, index) => {
    const toMs = moments[index + 1] ?? fromMs;
    const shown = chosen(at(ha, fromMs), at(run, fromMs), toMs - fromMs);
    return shown === undefined ? [] : [{ ...shown, fromMs, toMs }];
  });
}

function chosen(ha: Piece | undefined, run: Piece | undefined, lastedMs: number): Piece | undefined {
  if (ha === undefined || ha.state === null) return run;
  if (run === undefined || run.state === null) return ha;
  if (isOutage.has(ha.rawState)) return { ...ha, state: { ...ha.state, tone: 'fail' } };
  if (!passiveHaStates.has(ha.rawState)) return ha;
  if (run.rawState === '') return ha;
  if (ha.rawState === 'started' && run.rawState === 'stopped') return { ...run, state: startedButStoppedState(0, lastedMs) };
  return run;
}
