import { joinSentences } from '../../base/text.ts';
import type { ResourceOutcome } from '../../contract/model/whatIf.ts';
import type { LocalResourceChecker } from '../localResources/localResourceChecker.ts';
import { predictionMessages } from './predictionMessages.ts';

/**
 * Predicts the outcome when HA migrates a running resource. If local disks or devices block the migration, HA keeps
 * retrying and the resource stays on its node.
 *
 * @param blocked the outcome to report for a resource that cannot move.
 */
export function predictMigration(
  outcome: ResourceOutcome,
  to: string,
  localResources: LocalResourceChecker,
  blocked: 'stays' | 'stuck',
): ResourceOutcome {
  const { can, why, notes } = localResources.move(outcome.sid, to);
  if (can === true) return { ...outcome, to, why: appendNotes(outcome.why, notes) };
  const reason = (can === null ? predictionMessages.moveUncertain : predictionMessages.moveBlocked)({
    node: to,
    reason: why,
  });
  return can === null
    ? { ...outcome, fate: 'unknown', to, why: reason }
    : { ...outcome, fate: blocked, to: null, why: reason };
}

/** Appends notes to a reason. Returns `null` if both are empty. */
export function appendNotes(before: string | null, notes: readonly string[]): string | null {
  const text = joinSentences(before, ...notes);
  return text === '' ? null : text;
}
