import { joinSentences } from '../../base/text.ts';
import type { FatedResource } from '../../contract/model/whatIf.ts';
import type { TiedGuests } from '../ties/tiedGuests.ts';
import type { ForeseenRound } from './foreseenRound.ts';
import { moveThere, sentences } from './moveThere.ts';
import type { PlacedAnew } from './placedAnew.ts';
import { predictionMessages } from './predictionMessages.ts';

/**
 * Predicts whether each resource can run on the node that HA selected. A guest that cannot start there is tried on
 * other nodes, up to its relocation limit. This runs after placement, because HA only learns of the problem from the
 * failed start.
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
    if (can === true) return { ...fated, to, why: sentences(before, notes) };
    const isUncertain = can === null;
    const said = joinSentences(
      before,
      (isUncertain ? predictionMessages.startUncertain : predictionMessages.startBlocked)({
        node: to,
        reason: why,
      }),
    );
    const record = round.records[sid];
    if (isUncertain || record === undefined) return { ...fated, to, fate: 'unknown', why: said };
    if (round.reported.relocationsUnreported.has(sid))
      return {
        ...fated,
        to,
        fate: 'unknown',
        why: joinSentences(said, predictionMessages.relocationLimitMissing()),
      };
    failed.push(to);
    round.set(sid, { ...record, failed_nodes: [...failed] });
    const next = failed.length <= limit ? round.select(sid, 'try-next') : null;
    if (next === null || next === to) return { ...fated, to, fate: 'fails', why: said };
    round.set(sid, { ...record, node: next, failed_nodes: [...failed] });
    before = predictionMessages.firstStartFails({ node: to, reason: why });
    to = next;
  }
}

/** Returns caveats that count the resources whose start cannot be predicted. */
export function startUnknowns(fates: readonly FatedResource[], ties: TiedGuests): string[] {
  const unsure = fates.filter(({ fate, to }) => fate === 'unknown' && to !== null);
  const unread = unsure.filter(({ sid }) => !ties.isRead(sid)).length;
  return [
    ...(unread === 0 ? [] : [predictionMessages.configsNotLoaded({ count: unread })]),
    ...(unsure.length === unread
      ? []
      : [predictionMessages.startsUncertain({ count: unsure.length - unread })]),
  ];
}
