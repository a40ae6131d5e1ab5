import { kindDefinitions } from '../../../netbox/kinds.ts';
import type { AdoptionQuestion, Change, NetBoxPlan } from '../../../netbox/plan.ts';
import { nameOfKey } from '../../netbox/nameOfKey.ts';
import type { WriteOutcome } from '../../netbox/writePlan.ts';
import type { StageResult } from '../../serve/stream/stageStream.ts';
import { syncStageMessages } from './syncStageMessages.ts';

/** Converts a write outcome to the stage result for the plugin. */
export function toStageResult(outcome: WriteOutcome, warnings: readonly string[]): StageResult {
  const count = (action: Change['action']): number =>
    outcome.written.filter((change) => change.action === action).length;
  return {
    created: count('create'),
    updated: count('update'),
    deleted: count('remove'),
    failed: outcome.failed.map(
      ({ change, message }) => `${kindDefinitions[change.kind].noun} ${change.label}: ${message}`,
    ),
    hasFailed: hasFailed(outcome),
    warnings,
  };
}

/** Whether the whole stage failed, as opposed to a few objects that NetBox always rejects. */
function hasFailed({ written, failed, ids }: WriteOutcome): boolean {
  const existingKinds = new Set([...ids.keys()].map((key) => key.slice(0, key.indexOf(':'))));
  return (
    written.length === 0 &&
    failed.length > 0 &&
    failed.every(({ change, isForbidden }) => isForbidden === true || !existingKinds.has(change.kind))
  );
}

/** Returns the reason why NetBox has no object for this key. */
export function missingReason(key: string, { questions }: NetBoxPlan): string {
  const name = nameOfKey(key);
  const openQuestion = questions.find((question) => `${name}/`.startsWith(`${nameOfKey(question.key)}/`));
  return openQuestion === undefined ? syncStageMessages.objectMissing({ name }) : questionText(openQuestion);
}

function questionText({ key, label, origin }: AdoptionQuestion): string {
  return syncStageMessages.question({ label, name: nameOfKey(key), origin });
}

/** Formats a plan's problems, questions and remarks for the selected clusters. Shared objects have the cluster `null`. */
export function warningsOf(
  plan: NetBoxPlan,
  includesCluster: (cluster: string | null) => boolean = () => true,
): string[] {
  const filterByCluster = <T extends { readonly cluster: string | null }>(list: readonly T[]): T[] =>
    list.filter(({ cluster }) => includesCluster(cluster));
  return [
    ...filterByCluster(plan.problems).map(({ label, text }) => `${label}: ${text}`),
    ...filterByCluster(plan.questions).map(questionText),
    ...filterByCluster(plan.remarks).map(({ label, text }) => `${label}: ${text}`),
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
