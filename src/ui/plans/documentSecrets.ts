import type { IntentDiff } from '../../contract/intent/diff.ts';
import { secretValueSchema } from '../../contract/intent/diff.ts';
import type { PlanReply } from '../../contract/intent/plan.ts';
import { documentSecretMessages } from './documentSecretMessages.ts';

/** Returns the names of the secrets that applying a plan needs. A guest that exists needs none. */
export function neededSecrets({ verdicts }: PlanReply, diffs: readonly IntentDiff[]): string[] {
  const names = verdicts.map(({ op, index }) =>
    op === 'create' ? diffs[index]?.payload?.password_secret : undefined,
  );
  return [...new Set(names.filter((name) => typeof name === 'string'))];
}

/** Adds the values of secrets to the changes that name them. */
export function withSecretValues(
  diffs: readonly IntentDiff[],
  values: ReadonlyMap<unknown, string>,
): IntentDiff[] {
  return diffs.map((diff) => {
    const value = values.get(diff.payload?.password_secret);
    return value === undefined ? diff : { ...diff, secret_value: value };
  });
}

/** Returns why a value cannot be a guest's password, or `null`. */
export function secretValueProblem(name: string, value: string): string | null {
  return secretValueSchema.safeParse(value).success ? null : documentSecretMessages.invalid({ name });
}
