import { errorReason, isSecretSetting, quotedValue, replaceValues } from '../../../base/secretNames.ts';

/** Finds and masks secrets in free text. */

/** The replacement for a secret. */
export const secretMask = '***';

/**
 * Returns whether a name denotes a secret. Any name that ends in "key" counts, because the journal is kept for years.
 */
function isSecret(name: string): boolean {
  return isSecretSetting(name) || /[-_]keys?$/i.test(name);
}

/** Matches a YAML key at the start of a line. */
const yamlKeyPattern = /^(\s*(?:-\s+)*)["']?([\w.-]+)["']?\s*:(?:\s|$)/;

/** An unquoted value extends to the end of the line or the next property, because passphrases can contain spaces. */
const valuePattern = new RegExp(`(?!${errorReason})(?:${quotedValue}|[^\\s,;&}\\]][^,;&}\\]\\r\\n]*)`, 'y');

/** Parts of a PEM delimiter, plain or URL-encoded. */
const dashes = '(?:-|%2D){5}';
const space = '(?:[ +]|%20)';
const keyDelimiter = (position: string): string =>
  `${dashes}${position}${space}(?:[A-Z0-9]+${space})*PRIVATE${space}KEY${dashes}`;

const secretPatterns: readonly RegExp[] = [
  // A truncated key block is masked to the end of the text.
  new RegExp(String.raw`${keyDelimiter('BEGIN')}[\s\S]*?(?:${keyDelimiter('END')}|$)`, 'gi'),
  /\bpbx_[a-z0-9]{12}_[\w-]{10,}/g,
  /(?<![^\s@!=,;"'])[^\s@!=,;"']+@[^\s@!=,;"']+![^\s@!=,;"']+=[0-9a-f-]{16,}/gi,
  /\$(?:1|2[aby]|5|6|y)\$[\w./$=-]{8,}/g,
];

/** Masks secrets that are recognizable by format: private keys, API keys, tokens and password hashes. */
export function maskSecretPatterns(text: string): string {
  return secretPatterns.reduce((result, pattern) => result.replace(pattern, secretMask), text);
}

/** Masks the value of each secret name, including an indented block below it. */
export function maskSecretAssignments(text: string): string {
  const lines = text.split('\n');
  const output: string[] = [];
  let maskedIndent: number | null = null;
  for (const line of lines) {
    const indent = line.length - line.trimStart().length;
    // More deeply indented lines belong to the key above: a text block, list or mapping.
    if (maskedIndent !== null && (line.trim() === '' || indent > maskedIndent)) continue;
    const [head, prefix = '', name = ''] = (lines.length === 1 ? null : yamlKeyPattern.exec(line)) ?? [];
    const isSecretKey = head !== undefined && isSecret(name);
    maskedIndent = isSecretKey ? prefix.length : null;
    output.push(isSecretKey ? `${head.trimEnd()} ${secretMask}` : line);
  }
  return replaceValues(output.join('\n'), ({ name }) => (isSecret(name) ? valuePattern : null), secretMask);
}
