/*
 * What makes a name the name of a secret: one list for logs, error texts, the journal and guests' configurations. Names come
 * from Proxmox, cloud-init, headers and settings.
 */

/** Stand in names only. */
const names =
  'passw(?:or)?[dt]|passphrase|secret|api[-_]?key|private[-_]?key|ssh[-_]?(?:authorized[-_]?)?key';
/** Stand in sentences as well: "invalid token: expired". */
const spoken = 'token|credential';
/** Names of headers and cookies, which are spoken of even more. */
const headers = 'authorization|cookie|ticket';
/** Secret only as a whole name or as its last part: `db_pw`, not `passthrough`. */
const short = 'pw|pwd|pass|otp';

const anySecret = new RegExp(`${names}|${spoken}|${headers}|(?:^|[-_.])(?:${short})$`, 'i');
const anySetting = new RegExp(`${names}|${spoken}|(?:^|[-_.])(?:${short})$`, 'i');
const endsInName = new RegExp(`(?:${names}|(?:^|[-_.])(?:pw|pwd))s?$`, 'i');
const endsInWord = new RegExp(`(?:${spoken}|${headers}|(?:^|[-_.])(?:pass|otp))s?$`, 'i');

/** A shorter text is a word of the language: hiding it wherever it stands would black out what is around it. */
export const shortestSecret = 8;

/** Whether what stands under a name is secret. */
export function isSecretName(name: string): boolean {
  return anySecret.test(name);
}

/** The same without the names of headers, which texts that people write are full of. */
export function isSecretSetting(name: string): boolean {
  return anySetting.test(name);
}

/** How sure it is that `name: value` inside a sentence gives a secret: a name, a word that may be one, or neither. */
export function secretAtEnd(name: string): 'name' | 'word' | null {
  if (endsInName.test(name)) return 'name';
  return endsInWord.test(name) ? 'word' : null;
}

/** Patterns need room for each character that they may have to give back. */
const longestText = 1_000_000;

/** A text as far as it is searched for secrets; what was not searched is not passed on. */
export function cutText(text: string): string {
  return text.length <= longestText ? text : `${text.slice(0, longestText)}…`;
}

/** A name and what sets its value off. It begins where a name begins only, so that a long one is read once. Markdown may emphasize it. */
const setting = /(?<![\w.-])([\w.-]+)(?:(["'])|\*{1,2}|`)?\s*([:=])(?:\*{1,2}(?=[ \t]))?\s*/g;

/** A name in a text and how its value is set off from it. */
export interface Setting {
  readonly name: string;
  readonly isQuoted: boolean;
  readonly separator: ':' | '=';
}

/**
 * Replaces values of settings inside a text (`name=value`, `name: value`, `"name": "value"`), in one pass whatever the text
 * holds.
 *
 * @param patternOf how the value of a setting is written, a sticky pattern; `null` where it stays.
 */
export function replaceValues(
  text: string,
  patternOf: (setting: Setting) => RegExp | null,
  replacement: string,
): string {
  let result = '';
  let doneTo = 0;
  setting.lastIndex = 0;
  for (let found = setting.exec(text); found !== null; found = setting.exec(text)) {
    const [, name = '', quote = '', separator] = found;
    const value = patternOf({ name, isQuoted: quote !== '', separator: separator === '=' ? '=' : ':' });
    if (value === null) continue;
    const begin = setting.lastIndex;
    value.lastIndex = begin;
    if (value.exec(text) === null) continue;
    result += text.slice(doneTo, begin) + replacement;
    doneTo = value.lastIndex;
    setting.lastIndex = doneTo;
  }
  return result + text.slice(doneTo);
}

/** Text in quotes, for patterns of values. */
export const quotedValue = String.raw`"[^"\\]*(?:\\[\s\S][^"\\]*)*"|'[^'\\]*(?:\\[\s\S][^'\\]*)*'`;
