import type { Guest } from '../../../contract/model/guests/guest.ts';
import { declarationOf, type GuestOperation } from '../../../contract/operate/guest/guestOperations.ts';
import { type OptionDeclaration, validateText } from '../../../contract/operate/optionDeclarations.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { type OptionRow, optionRows } from '../../operations/optionRows.ts';
import type { FlowContext } from '../flowContext.ts';
import type { Server } from '../flowServices.ts';
import { pickName } from '../pickers.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';

/** Prompts for the options of a guest operation, based on the operation's definition. */

/** Prompts for the options of an operation. Resolves to `undefined` if the user cancels. */
export type OptionsPrompt<Options> = (
  active: Server,
  guests: readonly [Guest, ...Guest[]],
) => Promise<Options | undefined>;

/** A prompt for an operation that is known only at runtime. */
export type UntypedOptionsPrompt = OptionsPrompt<Readonly<Record<string, unknown>>>;

/** Creates a prompt that asks for each required option that is not preset, in the order of its definition. */
export function createOptionsPrompt(
  context: FlowContext,
  operation: GuestOperation,
  title = declarationOf(operation).title,
  presets: Readonly<Record<string, unknown>> = {},
): UntypedOptionsPrompt {
  const { options, defaultOptions } = declarationOf(operation);
  return async (active, guests) => {
    const [first] = guests;
    const initial: Readonly<Record<string, unknown>> = {
      ...defaultOptions?.(first, new Date(context.clock.now())),
    };
    const fullTitle = `${title}: ${guests.length === 1 ? formatGuestLabel(first) : operationCommandMessages.guestCount({ count: guests.length })}`;
    const values: Record<string, unknown> = { ...presets };
    for (const [name, option] of Object.entries(options)) {
      if (option.isOptional === true || name in presets) continue;
      const prompt: PromptContext = {
        title: fullTitle,
        initial: String(initial[name] ?? ''),
        list: () => fetchChoices(active, first, { operation, option: name, values }),
      };
      values[name] = await promptForOption(context, option, prompt);
      if (values[name] === undefined) return undefined;
    }
    return values;
  };
}

interface PromptContext {
  readonly title: string;
  /** The prefilled text. */
  readonly initial: string;
  /** Fetches the available choices from the aggregator. */
  readonly list: () => Promise<readonly OptionRow[]>;
}

async function promptForOption(
  context: FlowContext,
  option: OptionDeclaration,
  { title, initial, list }: PromptContext,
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
