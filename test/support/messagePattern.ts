import { type MessageFormat, parseTemplate } from '../../src/base/messageCatalog.ts';

const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');

/**
 * Returns a pattern that finds a message inside a longer text, whatever its current wording. A parameter that is
 * omitted matches any value, and one given as a pattern matches that pattern.
 */
export function messagePattern<Name extends string>(
  format: Pick<MessageFormat<Name>, 'template' | 'message'>,
  params: Partial<Record<NoInfer<Name>, string | number | RegExp>> = {},
): RegExp {
  const values: Partial<Record<string, string | number | RegExp>> = params;
  const pieces = parseTemplate(format.template).map((part) => {
    if (typeof part === 'string') return escaped(part);
    const value = values[part.name];
    if (part.forms !== null) return `(?:${part.forms.map(escaped).join('|')})`;
    if (value === undefined) return '.*?';
    return value instanceof RegExp ? `(?:${value.source})` : escaped(String(value));
  });
  return new RegExp(pieces.join(''), 's');
}
