import {
  classifySecretSuffix,
  errorReason,
  isSecretName,
  quotedValue,
  replaceValues,
  type Setting,
  truncateForSearch,
} from './secretNames.ts';

/** Removes credentials from log lines, error messages and structured data. */

/** The text that replaces a secret. */
export const redacted = '[redacted]';

/**
 * Credentials with a recognizable format. Each pattern starts at a marker or at the start of a run of characters and
 * stops at the next one, so matching takes linear time.
 */
const secretPatterns: readonly (readonly [RegExp, string])[] = [
  // A truncated key is redacted to the end of the text.
  [
    /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g,
    '[redacted private key]',
  ],
  [/\b((?:proxy-)?authorization["']?\s*[:=]\s*["']?)(?:[A-Za-z][\w-]*\s+)?[^\s"',;]+/gi, '$1[redacted]'],
  [/\b((?:set-)?cookie\s*:\s*)[^\r\n]+/gi, '$1[redacted]'],
  [/\b(Bearer)\s+(?!(?:token|auth\w*|realm)\b)[\w.~+/=-]+/gi, '$1 [redacted]'],
  // Base64 credentials come in groups of four characters. A plain word after "basic" is not redacted.
  [
    /\b([Bb]asic)\s+(?!(?:[A-Z]?[a-z]+|[A-Z]+)\b)(?:[A-Za-z\d+/]{4}){2,}(?:[A-Za-z\d+/]{2}==|[A-Za-z\d+/]{3}=)?(?![\w+/=])/g,
    '$1 [redacted]',
  ],
  [/PVEAPIToken=[^\s"',;]+/gi, 'PVEAPIToken=[redacted]'],
  [/PVEAuthCookie=[^\s"',;]+/gi, 'PVEAuthCookie=[redacted]'],
  [/PVE:[^\s:]+:[0-9A-F]{8}::[\w+/=]+/g, '[redacted ticket]'],
  // The status of a failed download task can start with its link.
  [/(download failed: )https?:\/\/\S+/g, '$1[redacted]'],
  // A complete Proxmox token as users paste it: user@realm!name=secret.
  [/(?<![^\s@=!"'])([^\s@=!"']+@[^\s@=!"']+![^\s@=!"']+)=[\w-]{8,}/g, '$1=[redacted]'],
  // The credentials of curl. A numeric user and group, as Docker takes them, are none.
  [/((?<!\S)(?:-u|--user)[ =]["']?(?!\d+:)[^\s:"']{1,100}:)[^\s"']+/g, '$1[redacted]'],
  [/(:\/\/)[^\s/?#"']+@/g, '$1[redacted]@'],
];

/** Patterns for the value after a name. Values that are already redacted are skipped. */
const notRedacted = String.raw`(?!["']?\[redacted)`;
const valueAfterEqualsPattern = new RegExp(`${notRedacted}(?:${quotedValue}|[^\\s&"',;]+)`, 'y');
/** A password can have spaces, so it extends to the next setting or option. */
const wordsAfterEqualsPattern = new RegExp(
  String.raw`${notRedacted}(?:${quotedValue})|(?!\[redacted private)[^\s&"',;]+(?:[ \t]+(?!-|[\w.-]{1,100}=)[^\s&"',;]+){0,100}`,
  'y',
);
const quotedValuePattern = new RegExp(`${notRedacted}(?:${quotedValue})`, 'y');
/** The value after `name:`. A passphrase can have any character, so without quotes it is the rest of the line. */
const valueAfterColonPattern = new RegExp(
  String.raw`${notRedacted}(?:${quotedValue})|(?!${errorReason}|["']?\[redacted(?: private key|\]["']))[^\r\n]+`,
  'y',
);
/** The word after "token:" may be part of a sentence, so it is redacted only if it looks randomly generated. */
const randomTokenPattern = new RegExp(`${notRedacted}(?=[^\\s"',;]{0,100}\\d)[^\\s"',;]{6,}`, 'y');

/** A command-line option and its value: `--password X`, `-cipassword X`, `'--token' 'X'`. A quote that the option did not open ends the command. */
const optionPattern = /(['"]?)(?<![\w.-])(--?[a-z][\w.-]*)\1?[ \t]+/gi;
const optionValuePattern = new RegExp(`${notRedacted}(?!--|<hidden>)(?:${quotedValue}|\\S+)`, 'y');

function redactOptionValues(text: string): string {
  let result = '';
  let copiedUpTo = 0;
  for (const { 0: head, 2: name = '', index } of text.matchAll(optionPattern)) {
    if (index < copiedUpTo || classifySecretSuffix(name) === null) continue;
    optionValuePattern.lastIndex = index + head.length;
    if (!optionValuePattern.test(text)) continue;
    result += `${text.slice(copiedUpTo, index)}${head}[redacted]`;
    copiedUpTo = optionValuePattern.lastIndex;
  }
  return result + text.slice(copiedUpTo);
}

function valuePatternFor({ name, isQuoted, separator }: Setting): RegExp | null {
  const certainty = classifySecretSuffix(name);
  if (separator === '=') {
    if (certainty === 'definite') return wordsAfterEqualsPattern;
    return isSecretName(name) ? valueAfterEqualsPattern : null;
  }
  if (certainty === null) return null;
  if (isQuoted) return quotedValuePattern;
  return certainty === 'definite' ? valueAfterColonPattern : randomTokenPattern;
}

/**
 * Removes credentials with a recognizable format from free text, in linear time. Text beyond one million characters
 * is dropped.
 */
export function redactText(text: string): string {
  const withoutKnownFormats = secretPatterns.reduce(
    (result, [pattern, replacement]) => result.replace(pattern, replacement),
    truncateForSearch(text),
  );
  return replaceValues(redactOptionValues(withoutKnownFormats), valuePatternFor, redacted);
}

/** Removes the passwords among a request's parameters from an outside text, which may quote them in any wording. */
export function redactPasswords(text: string, params: Readonly<Record<string, unknown>>): string {
  return Object.entries(params)
    .filter(([name, value]) => name.endsWith('password') && value !== '')
    .reduce((result, [, value]) => result.replaceAll(String(value), redacted), text);
}

/** Returns a deep copy of plain data, with the values of secret keys and the secrets inside strings redacted. */
export function redactData(value: unknown): unknown {
  if (typeof value === 'string') return redactText(value);
  if (Array.isArray(value)) return value.map(redactData);
  if (value instanceof Error) return redactText(value.message);
  if (typeof value === 'object' && value !== null) {
    return Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [
        key,
        isSecretName(key) && (typeof inner === 'string' || typeof inner === 'object') && inner !== null
          ? redacted
          : redactData(inner),
      ]),
    );
  }
  return value;
}
