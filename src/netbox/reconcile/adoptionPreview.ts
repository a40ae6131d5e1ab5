import type { DesiredObjects } from '../desired/desired.ts';
import { MultiMap } from '../multiMap.ts';
import type { Change, NetBoxPlan, PossibleMatch } from './plan.ts';

/**
 * Adds an adoption preview to a plan: the follow-up matches, and the changes that each adoption would cause.
 *
 * @param possibleMatches every object that `--adopt all` would adopt
 * @param changes the changes that `--adopt all` would cause
 */
export function withAdoptionPreview(
  plan: NetBoxPlan,
  possibleMatches: readonly PossibleMatch[],
  changes: readonly Change[],
  desired: DesiredObjects,
): NetBoxPlan {
  const all = new Map(
    [...possibleMatches, ...plan.possibleMatches].map((possibleMatch) => [possibleMatch.key, possibleMatch]),
  );
  const pendingKeys = new Set(plan.possibleMatches.map(({ key }) => key));
  const findEnclosingMatch = (start: string | null | undefined): string | null => {
    for (let key = start ?? null; key !== null; key = desired.get(key)?.parent ?? null)
      if (all.has(key)) return key;
    return null;
  };
  const planned = new Set(plan.changes.map(signatureOf));
  const changesByMatch = new MultiMap<string | undefined, Change>();
  const allMatches = [...all.values()];
  for (const change of changes.filter((candidate) => !planned.has(signatureOf(candidate)))) {
    // A change can also result from adopting a related object, as with a VM's primary address or a new
    // cluster's site.
    const cause =
      findEnclosingMatch(change.key) ??
      findEnclosingMatch(change.subject) ??
      (
        allMatches.find(({ key }) => desired.subjectOf(key) === change.subject) ??
        allMatches.find(({ cluster }) => cluster === change.cluster) ??
        allMatches[0]
      )?.key;
    changesByMatch.add(cause, change);
  }
  return {
    ...plan,
    possibleMatches: allMatches.map((possibleMatch) => ({
      ...possibleMatch,
      prerequisiteKey: pendingKeys.has(possibleMatch.key)
        ? null
        : (findEnclosingMatch(desired.get(possibleMatch.key)?.parent) ??
          plan.possibleMatches.find(
            ({ kind, cluster }) => kind === 'device' && cluster === possibleMatch.cluster,
          )?.key ??
          null),
      changes: changesByMatch.get(possibleMatch.key),
    })),
  };
}

function signatureOf({ key, fields }: Change): string {
  return JSON.stringify([key, fields.map(({ field, afterText }) => [field, afterText])]);
}
