import * as z from 'zod';
import {
  type OptionDeclaration,
  type OptionDeclarations,
  type TextOption,
  type ValueOf,
  validateText,
} from './optionDeclarations.ts';
import { optionTypes } from './optionTypes.ts';

/** Builds zod schemas from the option declarations of an operation. */

type ShapeOf<Declarations> = {
  -readonly [Name in keyof Declarations]: Declarations[Name] extends { readonly isOptional: true }
    ? z.ZodOptional<SchemaOf<Declarations[Name]>>
    : SchemaOf<Declarations[Name]>;
};
type SchemaOf<Option> = z.ZodType<ValueOf<Option>, ValueOf<Option>>;

/** Returns the schema of a text option. It reports the same validation messages as the forms. */
function textSchema(option: Pick<TextOption, 'validate'>): z.ZodString {
  return z.string().superRefine((text, context) => {
    const message = validateText(option, text);
    if (message !== null) context.addIssue({ code: 'custom', message });
  });
}

function valueSchema(option: OptionDeclaration): z.ZodType {
  switch (option.type) {
    case 'text':
      return textSchema(option);
    case 'textList':
      return z.array(textSchema(option)).min(1).max(100);
    case 'enum':
      return z.enum(option.values);
    case 'flag':
      return z.boolean();
    default:
      return optionTypes[option.type];
  }
}

/** Returns a strict schema for an operation's options. */
export function optionsSchema<Declarations extends OptionDeclarations>(options: Declarations) {
  const fields = Object.entries(options).map(([name, option]) => {
    const value = valueSchema(option);
    return [name, option.isOptional === true ? value.optional() : value];
  });
  return z.strictObject(Object.fromEntries(fields) as ShapeOf<Declarations>);
}
