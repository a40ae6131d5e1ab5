import { kindDefinitions } from '../../../netbox/kinds.ts';
import type { Change, NetBoxPlan, PossibleMatch } from '../../../netbox/reconcile/plan.ts';
import { nameOfKey } from '../../netbox/nameOfKey.ts';
import type { WriteOutcome } from '../../netbox/write/writePlan.ts';
import type { StageResult } from '../../serve/stream/stageStream.ts';
import { syncStageMessages } from './syncStageMessages.ts';

/** Builds the result that the NetBox plugin receives for a sync stage. */

/** Converts a write outcome to the stage result for the plugin. */
export function toStageResult(outcome: WriteOutcome, warnings: readonly string[]): StageResult {
  const count = (action: Change['action']): number =>
    outcome.written.filter((change) => change.action === action).length;
  return {
    created: count('create'),
    updated: count('update'),
    deleted: count('remove'),
    failed: outcome.failed.map(
      ({ change, message }) => `${kindDefinitions[change.kind].displayName} ${change.label}: ${message}`,
    ),
    hasFailed: hasFailed(outcome),
    warnings,
  };
}

/**
 * Returns whether the stage failed as a whole: nothing was written, and each failure is a permission error or concerns
 * a kind of object for which no NetBox ID is known. A few rejected objects do not fail the stage.
 */
function hasFailed({ written, failed, ids }: WriteOutcome): boolean {
  const existingKinds = new Set([...ids.keys()].map((key) => key.slice(0, key.indexOf(':'))));
  return (
    written.length === 0 &&
    failed.length > 0 &&
    failed.every(({ change, isForbidden }) => isForbidden === true || !existingKinds.has(change.kind))
  );
}

/** Returns the reason why NetBox has no object for this key. */
export function missingReason(key: string, { possibleMatches }: NetBoxPlan): string {
  const name = nameOfKey(key);
  const pendingMatch = possibleMatches.find((possibleMatch) =>
    `${name}/`.startsWith(`${nameOfKey(possibleMatch.key)}/`),
  );
  return pendingMatch === undefined
    ? syncStageMessages.objectMissing({ name })
    : possibleMatchText(pendingMatch);
}

function possibleMatchText({ key, label, origin }: PossibleMatch): string {
  return syncStageMessages.possibleMatch({ label, name: nameOfKey(key), origin });
}

/**
 * Formats a plan's problems, possible matches and notes for the selected clusters. `includesCluster` is called with
 * `null` for objects that belong to no cluster.
 */
export function formatPlanWarnings(
  plan: NetBoxPlan,
  includesCluster: (cluster: string | null) => boolean = () => true,
): string[] {
  const filterByCluster = <T extends { readonly cluster: string | null }>(list: readonly T[]): T[] =>
    list.filter(({ cluster }) => includesCluster(cluster));
  return [
    ...filterByCluster(plan.problems).map(({ label, text }) => `${label}: ${text}`),
    ...filterByCluster(plan.possibleMatches).map(possibleMatchText),
    ...filterByCluster(plan.notes).map(({ label, text }) => `${label}: ${text}`),
  ];
}

/** Combines several stage results into one. */
export function mergeResults(results: readonly StageResult[]): StageResult {
  return {
    created: results.reduce((sum, { created }) => sum + created, 0),
    updated: results.reduce((sum, { updated }) => sum + updated, 0),
    deleted: results.reduce((sum, { deleted }) => sum + deleted, 0),
    failed: results.flatMap(({ failed }) => failed),
    hasFailed: results.some(({ hasFailed }) => hasFailed),
    warnings: results.flatMap(({ warnings }) => warnings),
  };
}
