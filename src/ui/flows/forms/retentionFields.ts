import { type KeepRule, keepAll, keepCounts, keepRules } from '../../../contract/operate/retention.ts';
import { fieldInputPrefix } from '../../../contract/pages/form.ts';
import type { PageAction } from '../../../contract/pages/pageElements.ts';
import type { FormFields, ParseResult } from '../../forms/formFields.ts';
import { retentionViewMessages as messages } from '../../text/retentionViewMessages.ts';

/** The input that sets all rules at once. */
const wholeInput = 'retention';

const labels: Readonly<Record<KeepRule, () => string>> = {
  'keep-last': messages.last,
  'keep-hourly': messages.hourly,
  'keep-daily': messages.daily,
  'keep-weekly': messages.weekly,
  'keep-monthly': messages.monthly,
  'keep-yearly': messages.yearly,
};

/** One field for each rule of a retention. Until the user changes one, they show what the aggregator has proposed. */
export class RetentionFields {
  /** The retention of the last plan that was made without the user's values. */
  proposed: string | null = null;

  /** Declares the fields. Returns `undefined` while the aggregator is to choose, and `keep-all=1` if all are empty. */
  read(fields: FormFields): string | undefined {
    const initial = keepCounts(this.proposed ?? keepAll);
    fields.section(messages.keep());
    const rules = keepRules.flatMap((rule) => {
      const count = fields.text(rule, {
        label: labels[rule](),
        width: 'sixth',
        initial: initial.get(rule),
        parse: parseCount,
      });
      return count ? `${rule}=${count}` : [];
    });
    const isChosen = keepRules.some((rule) => fields.chosen(rule) !== undefined);
    return isChosen ? rules.join(',') || keepAll : undefined;
  }

  /** Returns the values of all fields after an input, so that a saved draft does not depend on the proposal. */
  expand(name: string, value: string, fields: FormFields): Record<string, string> | undefined {
    if (name !== wholeInput && !keepRules.some((rule) => rule === name)) return undefined;
    const counts = keepCounts(value);
    const textOf = (rule: KeepRule): string =>
      name === wholeInput
        ? String(counts.get(rule) ?? '')
        : rule === name
          ? value
          : (fields.find(rule)?.value ?? '');
    return Object.fromEntries(keepRules.map((rule) => [rule, textOf(rule)]));
  }
}

/** Returns the action that fills the fields with a retention. */
export function fillRetention(retention: string): PageAction {
  return { kind: 'input', name: `${fieldInputPrefix}${wholeInput}`, value: retention };
}

function parseCount(text: string): ParseResult<number> {
  return /^\d{0,5}$/.test(text.trim()) ? { value: Number(text) } : { error: messages.invalidCount() };
}
