import * as z from 'zod';
import {
  type OptionDeclaration,
  type OptionDeclarations,
  type TextListOption,
  type TextOption,
  validateText,
} from './optionDeclarations.ts';

/** Builds zod schemas from the option declarations of an operation. */

/** Returns the schema of a text option. It reports the same validation messages as the forms. */
export function textSchema(option: Pick<TextOption | TextListOption, 'validate'>): z.ZodString {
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
  }
}

/** Returns a strict schema for an operation's options. */
export function optionsSchema(options: OptionDeclarations): z.ZodObject {
  return z.strictObject(
    Object.fromEntries(
      Object.entries(options).map(([name, option]) => {
        const value = valueSchema(option);
        return [name, option.isOptional === true ? value.optional() : value];
      }),
    ),
  );
}
