import type * as z from 'zod';
import { toKebabCase } from '../../base/text.ts';
import type { optionTypes } from './optionTypes.ts';
import { optionValidationMessages } from './optionValidationMessages.ts';

/** Types for declaring the options of an operation. */

/** Properties common to all options. */
interface BaseOption {
  /** Description for the user, such as "Target node." */
  readonly description: string;
  /** Commands do not prompt for optional options. */
  readonly isOptional?: true;
  /** How `proxbox` gets the value, unless from a flag with the option's name. */
  readonly cli?: 'argument' | 'derived' | `--${string}`;
  /** Whether `proxbox` also has a `--no-` flag, which sends `false` or an empty text. */
  readonly isClearable?: true;
}

/** The validation of a text option. */
interface TextValidation {
  /** Returns a validation message, or `null` for a valid text. By default, any short line is valid. */
  validate?(text: string): string | null;
}

export interface TextOption extends BaseOption, TextValidation {
  readonly type: 'text';
  /** Whether the aggregator lists the possible values for a guest. */
  readonly hasServerChoices?: true;
  /** Whether a single listed value is selected automatically. */
  readonly autoSelectsOnlyChoice?: true;
}

/** An option that takes several of the values that the aggregator lists. */
export interface TextListOption extends BaseOption, TextValidation {
  readonly type: 'textList';
}

/** An option that takes one of a fixed set of values. */
export interface EnumOption extends BaseOption {
  readonly type: 'enum';
  readonly values: readonly string[];
}

export interface FlagOption extends BaseOption {
  readonly type: 'flag';
}

interface SchemaOption extends BaseOption {
  readonly type: keyof typeof optionTypes;
}

export type OptionDeclaration = TextOption | TextListOption | EnumOption | FlagOption | SchemaOption;

/** The options of an operation that is known only at run time. */
export type OptionValues = Readonly<Record<string, unknown>>;

/** The options of an operation, by name. */
export type OptionDeclarations = Readonly<Record<string, OptionDeclaration>>;

export type ValueOf<Option> = Option extends { readonly type: 'flag' }
  ? boolean
  : Option extends { readonly type: 'textList' }
    ? readonly string[]
    : Option extends { readonly type: 'enum'; readonly values: readonly (infer Value)[] }
      ? Value
      : Option extends SchemaOption
        ? z.output<(typeof optionTypes)[Option['type']]>
        : string;

type OptionalKeys<Declarations> = {
  [Name in keyof Declarations]: Declarations[Name] extends { readonly isOptional: true } ? Name : never;
}[keyof Declarations];

/** The values of an operation's options. */
export type OptionsOf<Declarations> = {
  readonly [Name in Exclude<keyof Declarations, OptionalKeys<Declarations>>]: ValueOf<Declarations[Name]>;
} & { readonly [Name in OptionalKeys<Declarations>]?: ValueOf<Declarations[Name]> | undefined };

/** Returns the flag of an option in `proxbox`, or `null` if it has none. */
export function flagOf(name: string, { cli }: OptionDeclaration): string | null {
  return cli === 'argument' || cli === 'derived' ? null : (cli ?? `--${toKebabCase(name)}`);
}

const shortLine = /^[^\p{Cc}\p{Cf}\p{Zl}\p{Zp}]{1,100}$/u;

/** Returns a validation message for a text option, or `null` when the text is valid. */
export function validateText({ validate }: TextValidation, text: string): string | null {
  if (validate !== undefined) return validate(text);
  return shortLine.test(text) ? null : optionValidationMessages.invalidSingleLineText();
}
