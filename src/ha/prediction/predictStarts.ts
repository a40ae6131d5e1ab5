import { joinSentences } from '../../base/text.ts';
import type { ResourceOutcome } from '../../contract/model/whatIf.ts';
import type { LocalResourceChecker } from '../localResources/localResourceChecker.ts';
import { predictionMessages } from './predictionMessages.ts';
import { appendNotes, predictMigration } from './predictMigration.ts';
import type { SimulatedRound } from './simulatedRound.ts';
import type { RecoveryPlacement } from './simulateRecovery.ts';

/**
 * Predicts whether each resource can run on the node that HA selected. A guest that cannot start there is tried on
 * other nodes, up to its relocation limit. This runs after placement, because HA only learns of the problem from the
 * failed start.
 */
export function predictStarts(
  { outcomes, round }: Pick<RecoveryPlacement, 'outcomes' | 'round'>,
  localResources: LocalResourceChecker,
): ResourceOutcome[] {
  return outcomes.map((resource) => {
    const { sid, outcome, to } = resource;
    if (to === null) return resource;
    if (outcome === 'moves') return predictMigration(resource, to, localResources.move(sid, to), 'stays');
    return outcome === 'recovers' ? predictStart(resource, to, round, localResources) : resource;
  });
}

function predictStart(
  outcome: ResourceOutcome,
  firstNode: string,
  round: SimulatedRound,
  localResources: LocalResourceChecker,
): ResourceOutcome {
  const { sid } = outcome;
  const failedNodes: string[] = [];
  const limit = round.configs[sid]?.maxRelocate ?? 0;
  let to = firstNode;
  let previous: { readonly node: string; readonly reason: string } | null = null;
  for (;;) {
    const { isPossible, reason: verdictReason, notes } = localResources.start(sid, to);
    // If both nodes fail for the same reason, the reason is shown only once.
    const previousFailure: string =
      previous === null
        ? ''
        : predictionMessages
            .firstStartFails({
              ...previous,
              ...(isPossible !== true && previous.reason === verdictReason ? { reason: '' } : {}),
            })
            .trimEnd();
    if (isPossible === true) {
      const lossMs = localResources.dataLossMs(sid, to);
      const loss = lossMs === null ? {} : { dataLossSeconds: lossMs / 1000 };
      return { ...outcome, to, reason: appendNotes(previousFailure, notes), ...loss };
    }
    const isUncertain = isPossible === null;
    const reason = joinSentences(
      previousFailure,
      (isUncertain ? predictionMessages.startUncertain : predictionMessages.startBlocked)({
        node: to,
        reason: verdictReason,
      }),
    );
    const record = round.records[sid];
    if (isUncertain || record === undefined) return { ...outcome, to, outcome: 'unknown', reason };
    if (round.reported.sidsWithUnknownMaxRelocate.has(sid))
      return {
        ...outcome,
        to,
        outcome: 'unknown',
        reason: joinSentences(reason, predictionMessages.relocationLimitMissing()),
      };
    failedNodes.push(to);
    round.set(sid, { ...record, failed_nodes: [...failedNodes] });
    const next = failedNodes.length <= limit ? round.select(sid, 'try-next') : null;
    if (next === null || next === to) return { ...outcome, to, outcome: 'fails', reason };
    round.set(sid, { ...record, node: next, failed_nodes: [...failedNodes] });
    previous = { node: to, reason: verdictReason };
    to = next;
  }
}

/** Returns caveats that count the resources whose start cannot be predicted. */
export function startCaveats(
  outcomes: readonly ResourceOutcome[],
  localResources: LocalResourceChecker,
): string[] {
  const uncertain = outcomes.filter(({ outcome, to }) => outcome === 'unknown' && to !== null);
  const notLoadedCount = uncertain.filter(({ sid }) => !localResources.isConfigLoaded(sid)).length;
  return [
    ...(notLoadedCount === 0 ? [] : [predictionMessages.configsNotLoaded({ count: notLoadedCount })]),
    ...(uncertain.length === notLoadedCount
      ? []
      : [predictionMessages.startsUncertain({ count: uncertain.length - notLoadedCount })]),
  ];
}
