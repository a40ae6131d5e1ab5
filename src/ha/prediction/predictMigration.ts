import { joinSentences } from '../../base/text.ts';
import type { ResourceOutcome } from '../../contract/model/whatIf.ts';
import type { PlacementVerdict } from '../localResources/checkPlacement.ts';
import { predictionMessages } from './predictionMessages.ts';

/**
 * Predicts the outcome when HA migrates a running resource. If local disks or devices block the migration, HA keeps
 * retrying and the resource stays on its node.
 *
 * @param blockedOutcome the outcome to report for a resource that cannot move.
 */
export function predictMigration(
  outcome: ResourceOutcome,
  to: string,
  { isPossible, reason: verdictReason, warnings, notes }: PlacementVerdict,
  blockedOutcome: 'stays' | 'stuck',
): ResourceOutcome {
  if (isPossible === true)
    return {
      ...outcome,
      to,
      reason: appendNotes(outcome.reason, [...warnings.map(({ text }) => text), ...notes]),
    };
  const reason = (isPossible === null ? predictionMessages.moveUncertain : predictionMessages.moveBlocked)({
    node: to,
    reason: verdictReason,
  });
  return isPossible === null
    ? { ...outcome, outcome: 'unknown', to, reason }
    : { ...outcome, outcome: blockedOutcome, to: null, reason };
}

/** Appends notes to a reason. Returns `null` if both are empty. */
export function appendNotes(reason: string | null, notes: readonly string[]): string | null {
  const text = joinSentences(reason, ...notes);
  return text === '' ? null : text;
}
