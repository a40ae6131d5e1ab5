import type { FatedResource } from '../../contract/model/whatIf.ts';
import type { TiedGuests } from '../ties/tiedGuests.ts';
import { sentenceOf } from '../ties/tieJudgement.ts';

/**
 * What becomes of a running resource that HA wants on another node. Where its disks or devices keep it, HA tries again and
 * again, and it stays where it is.
 *
 * @param blocked how to call one that cannot move.
 */
export function moveThere(
  fated: FatedResource,
  to: string,
  ties: TiedGuests,
  blocked: 'stays' | 'stuck',
): FatedResource {
  const { can, why, notes } = ties.move(fated.sid, to);
  if (can === true) return { ...fated, to, why: sentences(fated.why, notes) };
  const said = `HA wants it on ${to}, ${can === null ? 'but whether it can move there is not known' : 'but it cannot move there'}: ${why}.`;
  return can === null
    ? { ...fated, fate: 'unknown', to, why: said }
    : { ...fated, fate: blocked, to: null, why: said };
}

/** Clauses as sentences after what was said before; `null` when there is nothing to say. */
export function sentences(before: string | null, notes: readonly string[]): string | null {
  const text = [...(before === null ? [] : [before]), ...notes.map(sentenceOf)].join(' ').trim();
  return text === '' ? null : text;
}
