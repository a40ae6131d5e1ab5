import type { DesiredObjects } from './desired.ts';
import { MultiMap } from './multiMap.ts';
import type { AdoptionQuestion, Change, NetBoxPlan } from './plan.ts';

/**
 * Adds an adoption preview to a plan: the follow-up questions, and the changes that each answer would cause.
 *
 * @param questions every question that `--adopt all` would answer
 * @param changes the changes that `--adopt all` would cause
 */
export function withAdoptionPreview(
  plan: NetBoxPlan,
  questions: readonly AdoptionQuestion[],
  changes: readonly Change[],
  desired: DesiredObjects,
): NetBoxPlan {
  const all = new Map([...questions, ...plan.questions].map((question) => [question.key, question]));
  const open = new Set(plan.questions.map(({ key }) => key));
  const enclosingQuestion = (start: string | null | undefined): string | null => {
    for (let key = start ?? null; key !== null; key = desired.get(key)?.parent ?? null)
      if (all.has(key)) return key;
    return null;
  };
  const planned = new Set(plan.changes.map(signatureOf));
  const changesByQuestion = new MultiMap<string | undefined, Change>();
  const listed = [...all.values()];
  for (const change of changes.filter((candidate) => !planned.has(signatureOf(candidate)))) {
    // A change can also result from a question about a related object, as with a VM's primary address or a new
    // cluster's site.
    const cause =
      enclosingQuestion(change.key) ??
      enclosingQuestion(change.subject) ??
      (
        listed.find(({ key }) => desired.subjectOf(key) === change.subject) ??
        listed.find(({ cluster }) => cluster === change.cluster) ??
        listed[0]
      )?.key;
    changesByQuestion.add(cause, change);
  }
  return {
    ...plan,
    questions: listed.map((question) => ({
      ...question,
      after: open.has(question.key)
        ? null
        : (enclosingQuestion(desired.get(question.key)?.parent) ??
          plan.questions.find(({ kind, cluster }) => kind === 'device' && cluster === question.cluster)
            ?.key ??
          null),
      changes: changesByQuestion.get(question.key),
    })),
  };
}

function signatureOf({ key, fields }: Change): string {
  return JSON.stringify([key, fields.map(({ field, afterText }) => [field, afterText])]);
}
