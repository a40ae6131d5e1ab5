import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientRows, lenientText } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';

/** Schemas of the values that a user can choose for an operation's option. */

/** One possible value of an operation's option for a guest. */
export const optionChoiceSchema = lazyObject(() => ({
  value: z.string(),
  /** The effect of this choice, such as the memory that would remain free. */
  detail: lenientText,
  /** Whether `detail` is a warning. */
  hasWarning: wireName('is_doubtful', lenientFlag),
  /** Why the value cannot be chosen, phrased to follow the value ("is offline"); `null` when it can be. */
  unavailableReason: wireName('obstacle', lenientText),
}));
export type OptionChoice = z.infer<typeof optionChoiceSchema>;

/** The possible values of an operation's option for a guest, best first. */
export const optionChoicesSchema = z.object({
  /** Why there are no choices, as a sentence. */
  unavailableReason: wireName('obstacle', lenientText),
  choices: lenientRows(optionChoiceSchema),
});
export type OptionChoices = z.infer<typeof optionChoicesSchema>;
