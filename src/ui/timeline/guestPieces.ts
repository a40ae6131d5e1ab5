import { startedButOff } from '../../domain/states/haResourceStates.ts';
import type { Piece } from './strips.ts';

/** States of HA in which it says nothing of whether the guest runs. */
const leavesWordToGuest: ReadonlySet<string> = new Set([
  '',
  'started',
  'stopped',
  'disabled',
  'ignored',
  'ignore',
  'freeze',
]);
/** States of HA in which a guest is down until it runs elsewhere. */
const isOutage: ReadonlySet<string> = new Set(['fence', 'recovery']);

/**
 * One story of a guest from two: what HA did with it, and whether it ran. HA keeps calling a guest started for the minute in
 * which its node is lost and not fenced yet, so its run state leads unless HA is busy with it.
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
  if (isOutage.has(ha.word)) return { ...ha, state: { ...ha.state, tone: 'fail' } };
  if (!leavesWordToGuest.has(ha.word)) return ha;
  if (run.word === '') return ha;
  if (ha.word === 'started' && run.word === 'stopped') return { ...run, state: startedButOff(0, lastedMs) };
  return run;
}
