import { plural } from '../../base/format.ts';
import type { FatedResource } from '../../contract/model/whatIf.ts';
import type { TiedGuests } from '../ties/tiedGuests.ts';
import type { ForeseenRound } from './foreseenRound.ts';
import { moveThere, sentences } from './moveThere.ts';
import type { PlacedAnew } from './placedAnew.ts';

/**
 * What becomes of everything once it is to run where the manager put it. A guest that cannot start there is tried on other
 * nodes, as often as its limit of relocations says; the manager learns from the failure, so this comes after the placing.
 */
export function startThere(
  { fates, round }: Pick<PlacedAnew, 'fates' | 'round'>,
  ties: TiedGuests,
): FatedResource[] {
  return fates.map((fated) => {
    const { fate, to } = fated;
    if (to === null) return fated;
    if (fate === 'moves') return moveThere(fated, to, ties, 'stays');
    return fate === 'recovers' ? started(fated, to, round, ties) : fated;
  });
}

function started(fated: FatedResource, first: string, round: ForeseenRound, ties: TiedGuests): FatedResource {
  const { sid } = fated;
  const failed: string[] = [];
  const limit = round.configs[sid]?.maxRelocate ?? 0;
  let to = first;
  let before = '';
  for (;;) {
    const { can, why, notes } = ties.start(sid, to);
    if (can === true) return { ...fated, to, why: sentences(before.trimEnd(), notes) };
    const doubt = can === null;
    const said = `${before}Placed on ${to}, ${doubt ? 'but whether it can start there is not known' : 'but it cannot start there'}: ${why}.`;
    const record = round.records[sid];
    if (doubt || record === undefined) return { ...fated, to, fate: 'unknown', why: said };
    if (round.reported.relocationsUnreported.has(sid))
      return {
        ...fated,
        to,
        fate: 'unknown',
        why: `${said} On how many others HA tries it was not reported.`,
      };
    failed.push(to);
    round.set(sid, { ...record, failed_nodes: [...failed] });
    const next = failed.length <= limit ? round.select(sid, 'try-next') : null;
    if (next === null || next === to) return { ...fated, to, fate: 'fails', why: said };
    round.set(sid, { ...record, node: next, failed_nodes: [...failed] });
    before = `It cannot start on ${to}: ${why}. `;
    to = next;
  }
}

/** How many resources nobody can foresee the start of, and why, a sentence each. */
export function startUnknowns(fates: readonly FatedResource[], ties: TiedGuests): string[] {
  const unsure = fates.filter(({ fate, to }) => fate === 'unknown' && to !== null);
  const unread = unsure.filter(({ sid }) => !ties.isRead(sid)).length;
  return [
    ...(unread === 0
      ? []
      : [
          `Disks and devices of ${plural(unread, 'HA resource')} were not read, so whether ${unread === 1 ? 'it' : 'they'} can run elsewhere is not known.`,
        ]),
    ...(unsure.length === unread
      ? []
      : [
          `Whether ${plural(unsure.length - unread, 'HA resource')} can run where HA wants ${unsure.length - unread === 1 ? 'it' : 'them'} is not known.`,
        ]),
  ];
}
