/** Builds command lines for a POSIX shell from values that may come from Proxmox. */

/** Matches a line that cannot run by being pasted, and that shows all of its characters. */
export const safeLinePattern = /^[^\p{C}\p{Zl}\p{Zp}]{1,2000}$/u;

/** Zsh expands a leading `=`. */
const plainWord = /^[\w@%+:,./-][\w@%+=:,./-]*$/;

/** Returns a value as one word of a command line. */
export function shellWord(value: string | number): string {
  const text = String(value);
  return plainWord.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

/**
 * A template tag that makes each value one word. Returns `null` if a value has a control character, or would be taken
 * for an option.
 */
export function shellLine(
  parts: TemplateStringsArray,
  ...values: readonly (string | number)[]
): string | null {
  const line = String.raw({ raw: parts }, ...values.map(shellWord));
  return safeLinePattern.test(line) && !values.some((value) => String(value).startsWith('-')) ? line : null;
}
