/** Helpers for locating elements of the workbench. */

/** A busy machine can take a minute to render the first workbench. */
export const waitMs = 90_000;

/** The options for one attempt of a step that is repeated if a list or a menu closes unexpectedly. */
export const attemptOptions = { timeout: 15_000 };

/** Escapes for a CSS attribute selector. */
export function quoted(text: string): string {
  return JSON.stringify(text);
}

/** Matches this text and nothing else. */
export function exactly(text: string): RegExp {
  return new RegExp(`^\\s*${text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}\\s*$`);
}

/** Playwright sends functions as text; this keeps browser types out of a project without DOM types. */
export function compilePageFunction<T>(source: string): (elements: unknown) => T {
  return new Function('elements', `return (${source})(elements)`) as (elements: unknown) => T;
}
