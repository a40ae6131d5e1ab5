import {
  cutText,
  isSecretName,
  quotedValue,
  replaceValues,
  type Setting,
  secretAtEnd,
} from './secretWords.ts';

/**
 * Credentials with a form of their own. Each pattern begins at a mark, or where a run of characters begins, and does not look
 * further than the next one: a text of any length is read once.
 */
const secretForms: readonly (readonly [RegExp, string])[] = [
  // A key that was cut off loses what follows.
  [
    /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g,
    '[redacted private key]',
  ],
  [/\b((?:proxy-)?authorization["']?\s*[:=]\s*["']?)(?:[A-Za-z][\w-]*\s+)?[^\s"',;]+/gi, '$1[redacted]'],
  [/\b((?:set-)?cookie\s*:\s*)[^\r\n]+/gi, '$1[redacted]'],
  [/\b(Bearer)\s+(?!(?:token|auth\w*|realm)\b)[\w.~+/=-]+/gi, '$1 [redacted]'],
  // User and password as base64: characters in fours and not of small letters alone, which a word after "basic" is.
  [
    /\b([Bb]asic)\s+(?!(?:[A-Z]?[a-z]+|[A-Z]+)\b)(?:[A-Za-z\d+/]{4}){2,}(?:[A-Za-z\d+/]{2}==|[A-Za-z\d+/]{3}=)?(?![\w+/=])/g,
    '$1 [redacted]',
  ],
  [/PVEAPIToken=[^\s"',;]+/gi, 'PVEAPIToken=[redacted]'],
  [/PVEAuthCookie=[^\s"',;]+/gi, 'PVEAuthCookie=[redacted]'],
  [/PVE:[^\s:]+:[0-9A-F]{8}::[\w+/=]+/g, '[redacted ticket]'],
  // A whole token as people paste it: user@realm!name=secret.
  [/(?<![^\s@=!"'])([^\s@=!"']+@[^\s@=!"']+![^\s@=!"']+)=[\w-]{8,}/g, '$1=[redacted]'],
  [/(:\/\/)[^\s/?#"']+@/g, '$1[redacted]@'],
];

/** Values behind a name. What is hidden already stays as it is. */
const kept = String.raw`(?!["']?\[redacted)`;
const inQuery = new RegExp(`${kept}(?:${quotedValue}|[^\\s&"',;]+)`, 'y');
const inQuotes = new RegExp(`${kept}(?:${quotedValue})`, 'y');
/** A public key has a type in front. */
const behindColon = new RegExp(
  `${kept}(?:${quotedValue}|(?:(?:ssh|ecdsa|sk)-[\\w@.-]+\\s+)?[^\\s"',;]+)`,
  'y',
);
/** The word behind "token:" may go on with a sentence, so only what looks made up is hidden. */
const madeUp = new RegExp(`${kept}(?=[^\\s"',;]{0,100}\\d)[^\\s"',;]{6,}`, 'y');

/** An option of a command line and its value: `--password X`, `-cipassword X`, `'--token' 'X'`. */
const option = /(?<![\w.-])(--?[a-z][\w.-]*)['"]?[ \t]+/gi;
const optionValue = new RegExp(`${kept}(?!--|<hidden>)(?:${quotedValue}|\\S+)`, 'y');

function withoutOptionValues(text: string): string {
  let result = '';
  let doneTo = 0;
  for (const { 0: head, 1: name = '', index } of text.matchAll(option)) {
    if (index < doneTo || secretAtEnd(name) === null) continue;
    optionValue.lastIndex = index + head.length;
    if (!optionValue.test(text)) continue;
    result += `${text.slice(doneTo, index)}${head}[redacted]`;
    doneTo = optionValue.lastIndex;
  }
  return result + text.slice(doneTo);
}

function patternOf({ name, isQuoted, separator }: Setting): RegExp | null {
  if (separator === '=') return isSecretName(name) ? inQuery : null;
  const sure = secretAtEnd(name);
  if (sure === null) return null;
  if (isQuoted) return inQuotes;
  return sure === 'name' ? behindColon : madeUp;
}

/**
 * Removes credentials that are recognisable by their form from free text. Its cost grows with the text's length alone; of one
 * that is longer than a million characters the rest is left out.
 */
export function redactText(text: string): string {
  const withoutForms = secretForms.reduce(
    (result, [pattern, replacement]) => result.replace(pattern, replacement),
    cutText(text),
  );
  return replaceValues(withoutOptionValues(withoutForms), patternOf, '[redacted]');
}

/** Deep copy of plain data in which values under secret-sounding keys, and secrets inside texts, are replaced. */
export function redactData(value: unknown): unknown {
  if (typeof value === 'string') return redactText(value);
  if (Array.isArray(value)) return value.map(redactData);
  if (value instanceof Error) return redactText(value.message);
  if (typeof value === 'object' && value !== null) {
    return Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [
        key,
        isSecretName(key) && (typeof inner === 'string' || typeof inner === 'object') && inner !== null
          ? '[redacted]'
          : redactData(inner),
      ]),
    );
  }
  return value;
}
