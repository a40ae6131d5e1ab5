import type { Guest } from '../../../contract/model/guests/guest.ts';
import { declarationOf, type GuestOperation } from '../../../contract/operate/guest/guestOperations.ts';
import { type OperationName, operations } from '../../../contract/operate/operations.ts';
import {
  type OptionDeclaration,
  type OptionValues,
  validateText,
} from '../../../contract/operate/optionDeclarations.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { guestsLabel } from '../../operations/operationConfirmation.ts';
import { type OptionRow, optionRows } from '../../operations/optionRows.ts';
import type { FlowContext } from '../flowContext.ts';
import type { Server } from '../flowServices.ts';
import { pickName } from '../pickers.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';

/** Prompts for the options of an operation, based on its declaration. */

/** Prompts for the options of an operation on guests. Resolves to `undefined` if the user cancels. */
export type OptionsPrompt = (
  active: Server,
  guests: readonly [Guest, ...Guest[]],
) => Promise<OptionValues | undefined>;

/** Creates the prompt of a guest operation, with the defaults and choices of the first guest. */
export function createOptionsPrompt(
  context: FlowContext,
  operation: GuestOperation,
  title: string,
  presets?: OptionValues,
): OptionsPrompt {
  return (active, guests) =>
    promptForOptions(context, operation, {
      title: `${title}: ${guestsLabel(guests)}`,
      presets,
      defaults: declarationOf(operation).defaultOptions?.(guests[0], new Date(context.clock.now())),
      list: (option, values) => fetchChoices(active, guests[0], { operation, option, values }),
    });
}

interface PromptContext {
  readonly title: string;
  readonly presets: OptionValues | undefined;
  /** The prefilled texts. */
  readonly defaults?: OptionValues | undefined;
  /** Fetches the choices of an option from the aggregator. */
  list?(option: string, values: OptionValues): Promise<readonly OptionRow[]>;
}

/** Asks for each required option that is not preset, in the declared order. Resolves to `undefined` on cancel. */
export async function promptForOptions(
  context: FlowContext,
  operation: OperationName,
  { title, presets, defaults, list }: PromptContext,
): Promise<OptionValues | undefined> {
  const values: Record<string, unknown> = { ...presets };
  for (const [name, option] of Object.entries(operations[operation].options)) {
    if (option.isOptional === true || name in values) continue;
    const listChoices = async () => (await list?.(name, values)) ?? [];
    values[name] = await promptForOption(context, option, title, String(defaults?.[name] ?? ''), listChoices);
    if (values[name] === undefined) return undefined;
  }
  return values;
}

async function promptForOption(
  context: FlowContext,
  option: OptionDeclaration,
  title: string,
  initial: string,
  list: () => Promise<readonly OptionRow[]>,
): Promise<unknown> {
  const pickOptions = { title, placeHolder: option.description };
  switch (option.type) {
    case 'text': {
      if (option.hasServerChoices === true)
        return pickFromChoices(context, await list(), pickOptions, option.autoSelectsOnlyChoice === true);
      const text = await context.host.input({
        title,
        prompt: option.description,
        value: initial,
        validateInput: (input) => validateText(option, input.trim()),
      });
      return text?.trim();
    }
    case 'textList': {
      const rows = await list();
      const chosen = await context.host.pickMany(
        rows.map((row) => ({ ...row, picked: true })),
        pickOptions,
      );
      return chosen === undefined || chosen.length === 0 ? undefined : chosen.map(({ value }) => value);
    }
    case 'enum':
      return pickName(context, option.values, pickOptions);
    case 'flag': {
      const chosen = await context.host.pick(
        [
          { label: operationCommandMessages.yes(), value: true },
          { label: operationCommandMessages.no(), value: false },
        ],
        pickOptions,
      );
      return chosen?.value;
    }
    default:
      return context.host.input({ title, prompt: option.description, value: initial });
  }
}

async function pickFromChoices(
  context: FlowContext,
  rows: readonly OptionRow[],
  pickOptions: { readonly title: string; readonly placeHolder: string },
  autoSelectsOnlyChoice: boolean,
): Promise<string | undefined> {
  const [only, ...others] = rows;
  const chosen =
    autoSelectsOnlyChoice && others.length === 0 ? only : await context.host.pick(rows, pickOptions);
  if (chosen !== undefined && chosen.blocker !== null)
    throw new UserFacingError(
      operationCommandMessages.choiceUnavailable({
        operation: pickOptions.title,
        choice: chosen.label,
        problem: chosen.blocker,
      }),
    );
  return chosen?.value;
}

/** Fetches the choices for an option, given the text options that were entered before it. */
async function fetchChoices(
  { intent }: Server,
  guest: Guest,
  {
    operation,
    option,
    values,
  }: { readonly operation: GuestOperation; readonly option: string; readonly values: object },
): Promise<readonly OptionRow[]> {
  const texts = Object.entries(values).filter(
    (entry): entry is [string, string] => typeof entry[1] === 'string',
  );
  const { unavailableReason, choices } = await intent.optionChoices(
    guest,
    operation,
    option,
    Object.fromEntries(texts),
  );
  if (unavailableReason !== null)
    throw new UserFacingError(`${formatGuestLabel(guest)}: ${unavailableReason}`);
  return optionRows(choices);
}
