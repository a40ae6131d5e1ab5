import { groupBy } from './groupBy.ts';
import { redacted as placeholder, redactText } from './redact.ts';
import { redactionMessages } from './redactionMessages.ts';
import {
  classifySecretSuffix,
  errorReason,
  isSecretInNotes,
  isSecretSetting,
  replaceValues,
} from './secretNames.ts';

/** Redacts secrets in guest settings and notes, and restores them when edited text is written back. */

/** A quick pre-check. Every recognized secret matches this pattern, so most comments need no further search. */
const secretHintPattern = /[=:|$_-]|bearer|basic/i;

/** The value after `password=` and similar names, as in QEMU `args`. Boolean values such as `on` are not secrets. */
const settingValuePattern = new RegExp(
  String.raw`(?!(?:on|off|yes|no|[01])\b|\[redacted|${errorReason})[^\s,;]+`,
  'y',
);

/** What follows a secret's name in notes, unless it is only a switch, an address or the reason of an error. */
const restOfLinePattern = new RegExp(
  String.raw`(?!(?:on|off|yes|no|[01]|https?://[^\s@?]+|\[redacted private key\])\.?[ \t]*(?:[\r\n]|$)|${errorReason})[^\r\n]+`,
  'y',
);

/** A name with its account: `Password for root: …`, `Password (root): …`. */
const qualifiedNamePattern =
  /(\b(?:password|passphrase|login|pass|pw|token|secret|api key)(?: (?:for|of)(?: [\w@.'-]{1,60}){1,5}| \([^()\r\n]{1,60}\))\*{0,2}:\*{0,2}[ \t]+)\S[^\r\n]*/gi;

/** The content of a QEMU secret object. */
const secretObjectPattern = /(\bsecret,(?:(?!secret,)\S){0,500}?\bdata=)[^\s,]+/gi;

/** The rest of a password that contains a separator, unless another setting starts there. */
const restOfValuePattern = /\[redacted\][,;&"'](?![\w.-]{1,100}[=:])[^\s"'}\])]\S*/g;

/** A row of a Markdown table with two cells. */
const tableRowPattern = /^(\|[ *]*((?:[\w.-]+ )*[\w.-]+)[ *]*\|)[^|\n]+\|[ \t]*$/gm;

/** The header, the rule and the rows of a Markdown table. */
const tablePattern = /^([^|\n]*\|[^\n]*\n)([ \t:-]*\|[ \t:|-]+\r?\n)((?:[^|\n]*\|[^\n]*\n?)+)/gm;

/** Password hashes and the aggregator's own API keys. */
const secretPatterns = /\$(?:1|2[aby]|5|6|y)\$[\w./$=-]{8,}|\bpbx_[a-z0-9]{12}_[\w-]{10,}/g;

/**
 * Removes secrets from a value of a guest's configuration. Unlike {@link redactText}, it redacts every secret setting
 * name.
 */
export function redactSettings(value: string): string {
  return replaceValues(
    redactText(value).replace(secretObjectPattern, `$1${placeholder}`),
    ({ name }) => (isSecretSetting(name) ? settingValuePattern : null),
    placeholder,
  );
}

/**
 * Removes secrets from a text that a person wrote: notes, a description or a comment. Nothing marks the end of a
 * passphrase there, so the rest of the line after a secret's name is removed.
 */
export function redactFreeText(text: string): string {
  if (!secretHintPattern.test(text)) return text;
  return replaceValues(
    redactColumns(redactSettings(text)),
    ({ name, isQuoted }) => (isSecretInNotes(name) && !isQuoted ? restOfLinePattern : null),
    placeholder,
  )
    .replace(qualifiedNamePattern, `$1${placeholder}`)
    .replace(secretPatterns, placeholder)
    .replace(restOfValuePattern, placeholder)
    .replace(tableRowPattern, (row, head: string, label: string) =>
      isSecretLabel(label) ? `${head} ${placeholder} |` : row,
    );
}

/** Removes the cells of a Markdown table that are below the name of a secret. */
function redactColumns(text: string): string {
  return text.replace(tablePattern, (_table, head: string, rule: string, body: string) => {
    const isSecret = head.split('|').map((cell) => {
      const label = cell.replaceAll('*', '').trim();
      // A column of logins holds user names.
      return isSecretLabel(label) && !/login$/i.test(label);
    });
    const redactRow = (row: string): string =>
      row
        .split('|')
        .map((cell, index) => (isSecret[index] && cell.trim() !== '' ? ` ${placeholder} ` : cell))
        .join('|');
    return head + rule + body.replace(/[^\r\n]+/g, redactRow);
  });
}

function isSecretLabel(label: string): boolean {
  const name = label.split(' ').slice(-2).join('-');
  return classifySecretSuffix(name) !== null || /(?:^|-)(?:login|pin)$/i.test(name);
}

/**
 * Restores the secrets in a text that a client edited from a redacted copy. Lines that the client left unchanged get
 * their secrets back. Returns `null` if a placeholder would remain that Proxmox does not have already.
 *
 * @param stored the unredacted text that Proxmox has now.
 */
export function restoreRedacted(editedText: string, stored: string | null | undefined): string | null {
  if (!isRedacted(editedText) || editedText.trim() === stored?.trim()) return editedText;
  if (stored == null) return null;
  const redacted = redactFreeText(stored);
  if (editedText.trim() === redacted.trim()) return stored;
  const storedLines = stored.trimEnd().split('\n');
  const shownLines = redacted.trimEnd().split('\n');
  // If a secret spans several lines, the lines cannot be matched up.
  if (storedLines.length !== shownLines.length) return null;
  const lines = editedText.trimEnd().split('\n');
  const originals = groupBy([...shownLines.keys()], (index) => shownLines[index]?.trimEnd());
  const copies = groupBy(lines, (line) => line.trimEnd());
  const literals = new Set(storedLines);
  const positionOf = unchangedPositions(lines, shownLines);
  const isAmbiguous = new Set(
    [...originals].flatMap(([line, indexes]) =>
      new Set(indexes.map((index) => storedLines[index])).size > 1 ? [line] : [],
    ),
  );
  const restored = lines.map((line, index) => {
    if (!isRedacted(line)) return line;
    const key = line.trimEnd();
    const indexes = originals.get(key);
    if (indexes === undefined) return literals.has(line) ? line : undefined;
    if (!isAmbiguous.has(key)) return storedLines[indexes[0] ?? -1];
    // Lines that look alike can be told apart only if all of them have kept their place.
    return copies.get(key)?.length === indexes.length ? storedLines[positionOf(index)] : undefined;
  });
  if (restored.includes(undefined)) return null;
  return restored.join('\n') + editedText.slice(editedText.trimEnd().length);
}

/** Maps the lines before the first edit and after the last one to their former index, and the others to -1. */
function unchangedPositions(lines: readonly string[], former: readonly string[]): (index: number) => number {
  const shift = former.length - lines.length;
  const firstEdit = lines.findIndex((line, index) => line !== former[index]);
  const lastEdit = lines.findLastIndex((line, index) => line !== former[index + shift]);
  return (index) => {
    if (firstEdit < 0 || index < firstEdit) return index;
    return index > lastEdit ? index + shift : -1;
  };
}

/** The rejection for a text for which {@link restoreRedacted} returned `null`. */
export const redactedTextRejection = {
  code: 'text_redacted',
  message: redactionMessages.placeholderOverwritesSecret({ placeholder }),
} as const;

/** Returns whether a text has the placeholder of a secret. */
export function isRedacted(text: string): boolean {
  return text.includes('[redacted');
}
