/*
 * Recognizes the names of secrets. Logs, error messages, the audit log and guest configurations share this list. The
 * names come from Proxmox, cloud-init, HTTP headers and settings.
 */

/** Terms that occur only in setting names. */
const nameTerms =
  'passw(?:or)?[dt]|passphrase|secret|api[-_]?key|private[-_]?key|ssh[-_]?(?:authorized[-_]?)?key|pre-?shared[-_ ]?key|recovery[-_ ]?(?:key|code|phrase)';
/** Terms that also occur in sentences: "invalid token: expired". */
const ambiguousTerms = 'token|credential';
/** Header and cookie names, which are even more common in sentences. */
const headerTerms = 'authorization|cookie|ticket';
/** Terms that count only as a whole name or as its last part: `db_pw`, but not `passthrough`. */
const shortTerms = 'pw|pwd|psk|pass|otp';

const secretNamePattern = new RegExp(
  `${nameTerms}|${ambiguousTerms}|${headerTerms}|(?:^|[-_.])(?:${shortTerms})$`,
  'i',
);
const secretSettingPattern = new RegExp(`${nameTerms}|${ambiguousTerms}|(?:^|[-_.])(?:${shortTerms})$`, 'i');
const definiteSecretSuffix = new RegExp(`(?:${nameTerms}|(?:^|[-_.])(?:pw|pwd|psk))s?$`, 'i');
const possibleSecretSuffix = new RegExp(
  `(?:${ambiguousTerms}|${headerTerms}|(?:^|[-_.])(?:pass|otp))s?$`,
  'i',
);

/** Names that introduce a secret in a person's notes, but something else in a log: "Last login: …", "API key: revoked". */
const noteNamePattern = /(?:^|[-_.])(?:logins?|pin)$| (?:key|code|phrase)s?$/i;

/**
 * How an error continues after a secret's name, as in "invalid token: expired" or Proxmox's "password: value must have
 * a minimum length of 5". For use in a negative lookahead.
 */
export const errorReason = `(?:${[
  String.raw`(?:expired|invalid|missing|revoked|required|unknown)(?=[.,;)]?[ \t]*(?:[\r\n]|$)| \()`,
  'value (?:must|may|does not) ',
  'property is (?:missing|not defined)',
  'invalid format',
  'type check ',
  '[Pp]ermission denied',
  '[Nn]o such ',
  'not (?:found|set|valid)\\b',
  String.raw`too (?:short|long)(?=[.,;)]?[ \t]*(?:[\r\n]|$)|[,;:] | \()`,
  '(?:unable|failed) to ',
  'E[A-Z]{4,12}: ',
].join('|')})`;

/**
 * The minimum length of a secret that is redacted by value. A shorter one could be an ordinary word, and redacting
 * every occurrence would damage unrelated text.
 */
export const minSecretLength = 8;

/** Returns whether a value stored under this name is a secret. */
export function isSecretName(name: string): boolean {
  return secretNamePattern.test(name);
}

/** Like {@link isSecretName}, but ignores header names, which are common in text written by users. */
export function isSecretSetting(name: string): boolean {
  return secretSettingPattern.test(name);
}

/** Like {@link isSecretSetting}, with the further names that people use in notes. */
export function isSecretInNotes(name: string): boolean {
  return isSecretSetting(name) || noteNamePattern.test(name);
}

/** Returns how likely a name is to denote a secret, judging by its suffix, or `null` if it does not. */
export function classifySecretSuffix(name: string): 'definite' | 'possible' | null {
  if (definiteSecretSuffix.test(name)) return 'definite';
  return possibleSecretSuffix.test(name) ? 'possible' : null;
}

/** The maximum number of characters to scan for secrets. It limits the memory for regular expression backtracking. */
const maxTextLength = 1_000_000;

/** Truncates a text to the length that is searched for secrets, so that unsearched text is never passed on. */
export function truncateForSearch(text: string): string {
  return text.length <= maxTextLength ? text : `${text.slice(0, maxTextLength)}…`;
}

/** The first word of a name that has two. */
const qualifier =
  '(?:recovery|pre-?shared|api|access|secret|private|encryption|license|master|unlock|seed|pass|luks|wi-?fi|wlan|wpa2?|setup|auth|product|activation|bitlocker|backup|admin) (?=key|code|phrase)';

/**
 * A name and its separator, optionally with Markdown emphasis. It matches only at the start of a name, so a long name
 * is scanned once.
 */
const setting = new RegExp(
  String.raw`(?<![\w.-])((?:${qualifier})?[\w.-]+)(?:(["'])|\*{1,2}|\x60)?\s*([:=])(?:\*{1,2}(?=[ \t]))?\s*`,
  'gi',
);

/** A name in a text and the separator before its value. */
export interface Setting {
  readonly name: string;
  readonly isQuoted: boolean;
  readonly separator: ':' | '=';
}

/**
 * Replaces the values of settings in a text (`name=value`, `name: value`, `"name": "value"`) in a single pass.
 *
 * @param valuePatternFor returns a sticky pattern for a setting's value, or `null` to keep the value.
 */
export function replaceValues(
  text: string,
  valuePatternFor: (setting: Setting) => RegExp | null,
  replacement: string,
): string {
  let result = '';
  let copiedUpTo = 0;
  setting.lastIndex = 0;
  for (let found = setting.exec(text); found !== null; found = setting.exec(text)) {
    const [, name = '', quote = '', separator] = found;
    const value = valuePatternFor({ name, isQuoted: quote !== '', separator: separator === '=' ? '=' : ':' });
    if (value === null) continue;
    const valueStart = setting.lastIndex;
    value.lastIndex = valueStart;
    if (value.exec(text) === null) continue;
    result += text.slice(copiedUpTo, valueStart) + replacement;
    copiedUpTo = value.lastIndex;
    setting.lastIndex = copiedUpTo;
  }
  return result + text.slice(copiedUpTo);
}

/** A quoted string, for use in value patterns. */
export const quotedValue = String.raw`"[^"\\]*(?:\\[\s\S][^"\\]*)*"|'[^'\\]*(?:\\[\s\S][^'\\]*)*'`;
