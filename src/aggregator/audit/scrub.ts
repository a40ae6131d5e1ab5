import { createHash } from 'node:crypto';
import { redactText } from '../../base/redact.ts';
import { cutText, isSecretName, shortestSecret } from '../../base/secretWords.ts';
import { TextHider } from '../../base/textHider.ts';
import { scrubbed, withoutAssigned, withoutForms } from './secretText.ts';

/** Removes secrets from data before it is stored. */

/** Cloud-init data can contain secrets anywhere, so only its hash is kept. */
const programName = /^(user|vendor|meta)[-_]?data$/i;

/** Fields with these names hold keys, but also key IDs and property names, so only long values are masked. */
const keyName = /(^|[-_.\s]|[a-z])keys?$/i;
const shortestKey = 20;

/** Names that look like secrets but are not. */
const plainName = /^intent_warn_plaintext_password$/;

/** Fields that hold the name of a sibling value, as in `{key: 'cipassword', before: …, after: …}`. */
const nameFields = ['key', 'name', 'slot', 'field', 'property', 'option'];

/** A secret found in the data is also masked elsewhere in it if it has at least this length. */
const shortestLiteral = 4;

/** Caches the masker for each list of configured secrets. A list can grow, so its length is cached too. */
const hidersOfKnown = new WeakMap<readonly string[], { readonly count: number; readonly hider: TextHider }>();

/**
 * Removes secrets by field name and by format, and masks other occurrences of the values it finds. Everything written
 * to the audit journal or to a JSON column passes through this function.
 *
 * @param known secrets from the configuration, which are masked wherever they appear.
 */
export function scrub<T>(value: T, known: readonly string[] = []): T {
  const literals = new Set<string>();
  collectLiterals(value, false, literals);
  return clean(value, [hiderOfKnown(known), new TextHider(literals)]) as T;
}

/** Removes secrets from a string. */
export function scrubText(text: string, known: readonly string[] = []): string {
  return scrub(text, known);
}

function hiderOfKnown(known: readonly string[]): TextHider {
  const made = hidersOfKnown.get(known);
  if (made?.count === known.length) return made.hider;
  const hider = new TextHider(known.filter(({ length }) => length >= shortestSecret));
  hidersOfKnown.set(known, { count: known.length, hider });
  return hider;
}

function collectLiterals(value: unknown, isSecret: boolean, into: Set<string>): void {
  if (typeof value === 'string') {
    if (isSecret && value.length >= shortestLiteral) into.add(value);
  } else if (Array.isArray(value)) {
    for (const inner of value) collectLiterals(inner, isSecret, into);
  } else if (typeof value === 'object' && value !== null && !(value instanceof Error)) {
    const hides = hiderOf(value);
    for (const [name, inner] of Object.entries(value)) {
      collectLiterals(inner, isSecret || hides(name, inner), into);
    }
  }
}

/** Returns a predicate for the fields of an object that hold a secret. */
function hiderOf(owner: object): (name: string, value: unknown) => boolean {
  const fields = owner as Readonly<Record<string, unknown>>;
  const isNamedBeside = nameFields.some((field) => {
    const name = fields[field];
    return typeof name === 'string' && isSecretName(name) && !plainName.test(name);
  });
  return (name, value) =>
    (isSecretName(name) && !plainName.test(name)) ||
    (keyName.test(name) && isLong(value)) ||
    (isNamedBeside && /^(value|before|after|from|to|old|new|now|when_asked|config)$/.test(name));
}

function isLong(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(isLong);
  return typeof value === 'string' && value.length >= shortestKey;
}

function clean(value: unknown, hiders: readonly TextHider[]): unknown {
  if (typeof value === 'string') return cleanText(value, hiders);
  if (typeof value === 'bigint') return Number(value);
  if (Array.isArray(value)) return value.map((inner) => clean(inner, hiders));
  if (value instanceof Error) return cleanText(value.message, hiders);
  if (typeof value === 'object' && value !== null) {
    const hides = hiderOf(value);
    return Object.fromEntries(
      Object.entries(value).map(([name, inner]) => [
        cleanText(name, hiders),
        !isWorthHiding(inner)
          ? inner
          : programName.test(name)
            ? fingerprintOf(inner)
            : hides(name, inner)
              ? scrubbed
              : clean(inner, hiders),
      ]),
    );
  }
  return value;
}

/** Booleans and empty values only show whether a secret is set. */
function isWorthHiding(value: unknown): boolean {
  return value !== null && value !== undefined && typeof value !== 'boolean';
}

function cleanText(text: string, hiders: readonly TextHider[]): string {
  const withoutLiterals = hiders.reduce((result, hider) => hider.hide(result, scrubbed), cutText(text));
  return redactText(withoutAssigned(withoutForms(withoutLiterals)));
}

/** Returns a hash that identifies a document without revealing its content. */
function fingerprintOf(value: unknown): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return `sha256:${createHash('sha256').update(text, 'utf8').digest('hex')}`;
}
