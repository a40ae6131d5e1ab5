/** Helpers for sanitizing, sorting and joining display text. */

/** A joiner between two emoji is not included, because it visibly combines them. */
const invisiblePattern =
  /(?!(?<=[\p{Extended_Pictographic}\p{Emoji_Modifier}]\ufe0f?)\u200d\p{Extended_Pictographic})[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/**
 * Makes untrusted text safe to show on one line. Control and format characters, which can disguise one name as
 * another, become U+FFFD. The text is truncated to `maxLength` characters with an ellipsis.
 */
export function plainText(text: string, maxLength = 300): string {
  // Most names are printable ASCII, which is much faster to test for.
  const visible = /^[ -~]*$/.test(text) ? text : text.replace(invisiblePattern, '\ufffd');
  if (visible.length <= maxLength) return visible;
  const characters = [...visible];
  return characters.length <= maxLength ? visible : `${characters.slice(0, maxLength - 1).join('')}…`;
}

/** Like {@link plainText}, but omits the middle of a long text, because an error often ends with its reason. */
export function plainTextWithEnd(text: string, maxLength: number): string {
  const visible = plainText(text, Number.POSITIVE_INFINITY);
  const characters = visible.length <= maxLength ? [] : [...visible];
  if (characters.length <= maxLength) return visible;
  const half = Math.floor((maxLength - 1) / 2);
  return `${characters.slice(0, maxLength - 1 - half).join('')}…${characters.slice(-half).join('')}`;
}

/** Marks the line breaks of a text, so that it fits on one line. */
export function markLineBreaks(text: string): string {
  return text.trimEnd().replace(/\r?\n/g, ' ↵ ');
}

/** Sorts pve2 before pve10. */
export function compareNatural(a: string, b: string): number {
  return loadNaturalCollator().compare(a, b);
}

/** Returns the collator of {@link compareNatural}. The first call takes tens of milliseconds. */
export function loadNaturalCollator(): Intl.Collator {
  naturalCollator ??= new Intl.Collator('en', { numeric: true, sensitivity: 'variant' });
  return naturalCollator;
}

/** Created on first use, because loading the collation rules would slow down startup. */
let naturalCollator: Intl.Collator | undefined;

/** Returns the text with its first letter in uppercase. */
export function capitalize(text: string): string {
  return `${text.slice(0, 1).toUpperCase()}${text.slice(1)}`;
}

/**
 * Turns a clause, such as the cause of an error, into a sentence. Text that ends with a period is returned unchanged,
 * because it may start with a lowercase name.
 */
export function toSentence(clause: string): string {
  return clause.endsWith('.') ? clause : `${capitalize(clause)}.`;
}

/** Joins whole sentences with a space, skipping missing and empty ones. */
export function joinSentences(...sentences: readonly (string | null | undefined)[]): string {
  return sentences.filter((sentence) => sentence != null && sentence !== '').join(' ');
}

/** Splits a list at white space, commas and semicolons. */
export function splitWords(text: string): string[] {
  return text.split(/[\s,;]+/).filter((word) => word !== '');
}

/** Converts the name of an operation or option to its spelling on the command line. */
export function toKebabCase(name: string): string {
  return name.replaceAll('_', '-');
}
