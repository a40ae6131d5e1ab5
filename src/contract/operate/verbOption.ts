import { optionValidationMessages } from './optionValidationMessages.ts';

/** Types for declaring the options of an operation. */

/** Properties common to all options. */
interface Taken {
  /** Description for the user, such as "Target node." */
  readonly means: string;
  /** Forms do not prompt for optional options. */
  readonly isOptional?: true;
}

/** The validation of a text option. */
interface TextForm {
  /** Returns a validation message, or `null` for a valid text. By default, any short line is valid. */
  fault?(text: string): string | null;
}

export interface TextOption extends Taken, TextForm {
  readonly type: 'text';
  /** Whether the aggregator lists the possible values for a guest. */
  readonly isListed?: true;
  /** Whether a single listed value is selected automatically. */
  readonly isClearAlone?: true;
}

/** An option that takes several of the values that the aggregator lists. */
export interface TextsOption extends Taken, TextForm {
  readonly type: 'texts';
}

export interface EnumOption extends Taken {
  readonly type: 'word';
  readonly of: readonly string[];
}

export interface FlagOption extends Taken {
  readonly type: 'flag';
}

export type OptionDeclaration = TextOption | TextsOption | EnumOption | FlagOption;

/** The options of an operation, by name. */
export type OptionDeclarations = Readonly<Record<string, OptionDeclaration>>;

type ValueOf<Option> = Option extends { readonly type: 'flag' }
  ? boolean
  : Option extends { readonly type: 'texts' }
    ? readonly string[]
    : Option extends { readonly type: 'word'; readonly of: readonly (infer Value)[] }
      ? Value
      : string;

type OptionalIn<Takes> = {
  [Name in keyof Takes]: Takes[Name] extends { readonly isOptional: true } ? Name : never;
}[keyof Takes];

/** The values of an operation's options. */
export type OptionsOf<Takes> = {
  readonly [Name in Exclude<keyof Takes, OptionalIn<Takes>>]: ValueOf<Takes[Name]>;
} & { readonly [Name in OptionalIn<Takes>]?: ValueOf<Takes[Name]> | undefined };

const shortLine = /^[^\p{Cc}\p{Cf}\p{Zl}\p{Zp}]{1,100}$/u;

/** Returns a validation message for a text option, or `null` when the text is valid. */
export function textFault({ fault }: TextForm, text: string): string | null {
  if (fault !== undefined) return fault(text);
  return shortLine.test(text) ? null : optionValidationMessages.notShortLine();
}
