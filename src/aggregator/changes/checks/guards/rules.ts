import { joinSentences } from '../../../../base/text.ts';

/** The form of every safety rule. */

/** Why a change is not made. Scripts read `code`, so several rules may share a released one. */
export interface Refusal {
  readonly code: string;
  readonly message: string;
  /** The guests of a job whose VMIDs other guests use on its storage. */
  readonly sharedVmids?: readonly number[];
  /** Further options with which the operation passes its guards. */
  readonly retryOptions?: Readonly<Record<string, string>>;
}

/** Returns a refusal. `wayForward` says what would make the change safe. */
export function refuse(code: string, cause: string, wayForward: string): Refusal {
  return { code, message: joinSentences(cause, wayForward) };
}

type Answer<Result> = Result | false | null | undefined;

/** Named rules, in the order in which they apply. The tests need a scenario for each name. */
export type Rules<Facts, Result = Refusal> = Readonly<
  Record<string, (facts: Facts) => Answer<Result> | Promise<Answer<Result>>>
>;

/** Returns the answer of the first rule that applies, or `null`. Later rules read nothing. */
export async function firstRefusal<Facts, Result>(
  rules: Rules<Facts, Result>,
  facts: Facts,
): Promise<Result | null> {
  for (const rule of Object.values(rules)) {
    const answer = await rule(facts);
    if (answer) return answer;
  }
  return null;
}
