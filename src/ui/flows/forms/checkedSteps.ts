import { plainText } from '../../../base/text.ts';
import type { Preview } from '../../../contract/operate/consequences.ts';
import { maxCheckedSteps, type OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { validateText } from '../../../contract/operate/optionDeclarations.ts';
import { findingNotices } from '../../forms/findingNotices.ts';
import type { PlanNotice } from '../../forms/form.ts';
import type { InputParser } from '../../forms/formFields.ts';
import { formMessages } from '../../forms/formMessages.ts';
import { failureText } from '../../forms/formPlanner.ts';
import { fetchPreview, isWarning } from '../../operations/consequenceText.ts';
import { canRun } from '../../operations/stepChecks.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import { operationCommandMessages } from '../operations/operationCommandMessages.ts';
import type { FormTarget } from './formTarget.ts';

/**
 * Asks the aggregator to check the steps of a form. The run checks each step again, so a failed check only warns, and so
 * does a refusal of some of the steps.
 *
 * @param fields the form's field for each reason of a refusal.
 * @param preview the preview of the steps, if the form has already fetched it.
 */
export async function checkSteps(
  { access, cluster }: FormTarget,
  steps: readonly OperationStep[],
  fields: Readonly<Record<string, string>> = {},
  preview?: Preview,
): Promise<PlanNotice[]> {
  try {
    const results = await fetchFrom(access, (client, key) =>
      client.checkSteps(key, steps.slice(0, maxCheckedSteps)),
    );
    const refusals = results.filter((check) => check.verdict === 'refused' && !canRun(check));
    // The other steps on a new guest cannot run without the first.
    const isCreationRefused =
      refusals.some((check) => check === results[0]) && steps.some((step) => step.guest_from === 0);
    const tone = isCreationRefused || refusals.length === steps.length ? 'fail' : 'warn';
    const partial = formMessages.partlyChecked({ count: maxCheckedSteps, cluster });
    const predicted =
      tone === 'fail' ? null : (preview ?? (await fetchPreview(access.active.intent, access.cluster, steps)));
    return [
      ...refusals.map(
        ({ reason, message }): PlanNotice => ({
          tone,
          text: plainText(message ?? operationCommandMessages.rejectedByAggregator(), 400),
          field: steps.length === 1 ? fields[reason ?? ''] : undefined,
        }),
      ),
      ...(predicted === null ? [] : consequenceNotices(predicted)),
      ...findingNotices(results.flatMap(({ ranked_findings: ranked = [] }) => ranked)),
      ...[
        ...new Set(results.flatMap(({ notes = [], ranked_findings: ranked }) => (ranked ? [] : notes))),
        ...(steps.length > maxCheckedSteps ? [partial] : []),
      ].map((note): PlanNotice => ({ tone: 'neutral', text: plainText(note, 400) })),
    ];
  } catch (error) {
    return [{ tone: 'warn', text: formMessages.checkFailed({ reason: failureText(error) }) }];
  }
}

function consequenceNotices({ consequences, ranked_findings: ranked }: Preview): PlanNotice[] {
  if (ranked !== undefined) return findingNotices(ranked);
  const byText = new Map(
    consequences.map((consequence) => [plainText(consequence.message, 400), consequence]),
  );
  return [...byText].map(([text, consequence]) => ({
    tone: isWarning(consequence) ? 'warn' : 'neutral',
    text,
  }));
}

/** Returns the parser for a field that holds a text option of an operation. */
export function textOption(option: Parameters<typeof validateText>[0]): InputParser<string> {
  return (text) => {
    const error = validateText(option, text.trim());
    return error === null ? { value: text.trim() } : { error };
  };
}
