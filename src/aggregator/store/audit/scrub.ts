import { createHash } from 'node:crypto';
import { MultiStringReplacer } from '../../../base/multiStringReplacer.ts';
import { redactText } from '../../../base/redact.ts';
import { redactFreeText } from '../../../base/redactFreeText.ts';
import { isSecretName, minSecretLength, truncateForSearch } from '../../../base/secretNames.ts';
import { withoutCommandLines } from '../../../base/withoutCommandLines.ts';
import { maskSecretAssignments, maskSecretPatterns, secretMask } from './secretText.ts';

/** Removes secrets from data before it is stored. */

/** Cloud-init data can contain secrets anywhere, so only its hash is kept. */
const cloudInitDataPattern = /^(user|vendor|meta)[-_]?data$/i;

/** Fields with these names hold keys, but also key IDs and property names, so only long values are masked. */
const keyNamePattern = /(^|[-_.\s]|[a-z])keys?$/i;
const minKeyLength = 20;

/** Names that look like secrets but are not. */
const nonSecretNamePattern = /^intent_warn_plaintext_password$/;

/** Fields that hold the name of a sibling value, as in `{key: 'cipassword', before: …, after: …}`. */
const nameFields = ['key', 'name', 'slot', 'field', 'property', 'option'];

/** A secret found in the data is also masked elsewhere in it if it has at least this length. */
const minLiteralLength = 4;

/** Caches the masker for each list of configured secrets. A list can grow, so its length is cached too. */
const knownSecretMaskers = new WeakMap<
  readonly string[],
  { readonly count: number; readonly masker: MultiStringReplacer }
>();

/**
 * Removes secrets by field name and by format, and masks other occurrences of the values it finds. Everything written
 * to the audit journal or to a JSON column passes through this function.
 *
 * @param knownSecrets secrets from the configuration, which are masked wherever they appear.
 */
export function scrub<T>(value: T, knownSecrets: readonly string[] = []): T {
  const literals = new Set<string>();
  collectLiterals(value, false, literals);
  return clean(value, [maskerForKnownSecrets(knownSecrets), new MultiStringReplacer(literals)]) as T;
}

/** Removes secrets from a string. */
export function scrubText(text: string, knownSecrets: readonly string[] = []): string {
  return scrub(text, knownSecrets);
}

/** Removes secrets from a comment that a person wrote. */
export function scrubComment(text: string, knownSecrets: readonly string[]): string {
  return maskSecretPatterns(redactFreeText(maskerForKnownSecrets(knownSecrets).replace(text, secretMask)));
}

/** Removes command lines from a result in the journal. Rows up to 0.8.0 have them, and no migration may change a row. */
export function withoutStoredCommands<T>(value: T): T {
  return JSON.parse(JSON.stringify(value ?? null), (_name, inner: unknown) =>
    typeof inner === 'string' ? withoutCommandLines(inner) : inner,
  ) as T;
}

function maskerForKnownSecrets(knownSecrets: readonly string[]): MultiStringReplacer {
  const cached = knownSecretMaskers.get(knownSecrets);
  if (cached?.count === knownSecrets.length) return cached.masker;
  const masker = new MultiStringReplacer(knownSecrets.filter(({ length }) => length >= minSecretLength));
  knownSecretMaskers.set(knownSecrets, { count: knownSecrets.length, masker });
  return masker;
}

function collectLiterals(value: unknown, isSecret: boolean, literals: Set<string>): void {
  if (typeof value === 'string') {
    if (isSecret && value.length >= minLiteralLength) literals.add(value);
  } else if (Array.isArray(value)) {
    for (const child of value) collectLiterals(child, isSecret, literals);
  } else if (typeof value === 'object' && value !== null && !(value instanceof Error)) {
    const isSecretField = secretFieldPredicate(value);
    for (const [name, child] of Object.entries(value)) {
      collectLiterals(child, isSecret || isSecretField(name, child), literals);
    }
  }
}

/** Returns a predicate for the fields of an object that hold a secret. */
function secretFieldPredicate(owner: object): (name: string, value: unknown) => boolean {
  const fields = owner as Readonly<Record<string, unknown>>;
  const hasSecretNameField = nameFields.some((field) => {
    const name = fields[field];
    return typeof name === 'string' && isSecretName(name) && !nonSecretNamePattern.test(name);
  });
  return (name, value) =>
    (isSecretName(name) && !nonSecretNamePattern.test(name)) ||
    (name === 'env' && Array.isArray(value)) ||
    (keyNamePattern.test(name) && isLong(value)) ||
    (hasSecretNameField && /^(value|before|after|from|to|old|new|now|when_asked|config)$/.test(name));
}

function isLong(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(isLong);
  return typeof value === 'string' && value.length >= minKeyLength;
}

function clean(value: unknown, maskers: readonly MultiStringReplacer[]): unknown {
  if (typeof value === 'string') return cleanText(value, maskers);
  if (typeof value === 'bigint') return Number(value);
  if (Array.isArray(value)) return value.map((child) => clean(child, maskers));
  if (value instanceof Error) return cleanText(value.message, maskers);
  if (typeof value === 'object' && value !== null) {
    const isSecretField = secretFieldPredicate(value);
    return Object.fromEntries(
      Object.entries(value).map(([name, child]) => [
        cleanText(name, maskers),
        !canHoldSecret(child)
          ? child
          : cloudInitDataPattern.test(name)
            ? fingerprintOf(child)
            : isSecretField(name, child)
              ? secretMask
              : clean(withoutNoteSecrets(name, child), maskers),
      ]),
    );
  }
  return value;
}

function withoutNoteSecrets(name: string, value: unknown): unknown {
  return typeof value === 'string' && /^(?:description|comment)$/.test(name) ? redactFreeText(value) : value;
}

/** Booleans and empty values only show whether a secret is set. */
function canHoldSecret(value: unknown): boolean {
  return value !== null && value !== undefined && typeof value !== 'boolean';
}

function cleanText(text: string, maskers: readonly MultiStringReplacer[]): string {
  const withoutLiterals = maskers.reduce(
    (result, masker) => masker.replace(result, secretMask),
    truncateForSearch(text),
  );
  return redactText(maskSecretAssignments(maskSecretPatterns(withoutLiterals)));
}

/** Returns a hash that identifies a document without revealing its content. */
function fingerprintOf(value: unknown): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return `sha256:${createHash('sha256').update(text, 'utf8').digest('hex')}`;
}
