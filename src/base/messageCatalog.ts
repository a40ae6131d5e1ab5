/** Typed catalogs of user-visible text, with placeholders and plurals. */

/** Values for the placeholders of a message. */
export type MessageParams<Name extends string = string> = Readonly<Record<Name, string | number>>;

/** A message as data. Code that needs to distinguish messages reads `code` and `params`, never `text`. */
export interface Message {
  readonly code: string;
  readonly params: MessageParams;
  readonly text: string;
}

type PlaceholderName<Placeholder extends string> = Placeholder extends `${infer Name}:${string}`
  ? Name
  : Placeholder;

/** The names of the placeholders in a template. */
export type ParamName<Template extends string> =
  Template extends `${string}{${infer Placeholder}}${infer Rest}`
    ? PlaceholderName<Placeholder> | ParamName<Rest>
    : never;

type FormatArgs<Name extends string> = [Name] extends [never] ? [] : [params: MessageParams<Name>];

/** Formats one message of a catalog. */
export interface MessageFormat<Name extends string = never> {
  (...args: FormatArgs<Name>): string;
  /** The catalog's prefix and the message's key, such as `node.offline`. */
  readonly code: string;
  readonly template: string;
  /** Returns the text together with its code and parameters. */
  message(...args: FormatArgs<Name>): Message;
}

/** The formatter for a template, with one parameter per placeholder. */
export type MessageFormatOf<Template extends string> = MessageFormat<ParamName<Template>>;

/** Literal text, or a placeholder. `forms` holds the singular and the plural that a count selects between. */
export type TemplatePart =
  | string
  | { readonly name: string; readonly forms: readonly [singular: string, plural: string] | null };

/** Splits a template into literal text and placeholders. */
export function parseTemplate(template: string): TemplatePart[] {
  return template.split(/\{(\w+(?::[^{}|]*\|[^{}|]*)?)\}/).map((piece, index) => {
    if (index % 2 === 0) return piece;
    const [, name = piece, singular, plural = ''] = /^(\w+):(.*)\|(.*)$/s.exec(piece) ?? [];
    return { name, forms: singular === undefined ? null : [singular, plural] };
  });
}

function render(parts: readonly TemplatePart[], params: MessageParams): string {
  let text = '';
  for (const part of parts) {
    if (typeof part === 'string') text += part;
    else if (part.forms === null) text += params[part.name];
    else text += part.forms[Number(params[part.name]) === 1 ? 0 : 1];
  }
  return text;
}

/** Formats a template that is selected at run time. */
export function renderTemplate(template: string, params: MessageParams): string {
  return render(parseTemplate(template), params);
}

/** Creates the formatter for one template. Parameter values are inserted as they are, and never parsed. */
export function defineMessage<const Template extends string>(
  code: string,
  template: Template,
): MessageFormatOf<Template> {
  let parts: TemplatePart[] | undefined;
  const format = (params: MessageParams = {}): string => {
    parts ??= parseTemplate(template);
    return render(parts, params);
  };
  const message = (params: MessageParams = {}): Message => ({ code, params, text: format(params) });
  return Object.assign(format, { code, template, message }) as MessageFormatOf<Template>;
}

/**
 * Defines the user-visible texts of one area. In a template, `{name}` inserts a parameter, and
 * `{count:guest is|guests are}` selects the singular or the plural by a number.
 */
export function defineMessages<const Templates extends Readonly<Record<string, string>>>(
  prefix: string,
  templates: Templates,
): { readonly [Key in keyof Templates]: MessageFormatOf<Templates[Key]> } {
  return Object.fromEntries(
    Object.entries(templates).map(([key, template]) => [key, defineMessage(`${prefix}.${key}`, template)]),
  ) as { readonly [Key in keyof Templates]: MessageFormatOf<Templates[Key]> };
}
