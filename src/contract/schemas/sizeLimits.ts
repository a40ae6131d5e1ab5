import * as z from 'zod';

/** Enforces a schema's list size limits before its items are validated. */

type JsonSchema = z.core.JSONSchema.JSONSchema;

/** The default limit for list items, and the limit for the fields of any object. */
export const defaultMaxEntries = 1_000;

/** The maximum lengths of a value and of the values inside it, as a schema declares them. */
export class SizeLimits {
  /** Maximum number of items, if the value is a list. */
  readonly maxItems: number;
  readonly #fields = new Map<string, SizeLimits>();
  readonly #childLimits: SizeLimits | null;
  readonly #isStrict: boolean;

  /** @param schemas the alternatives that the value may match. The most generous limit applies. */
  constructor(schemas: readonly unknown[]) {
    const alternatives = schemas.flatMap(alternativesOf);
    const lists = alternatives.filter(({ type }) => type === 'array');
    this.maxItems =
      lists.length === 0
        ? defaultMaxEntries
        : Math.max(...lists.map(({ maxItems }) => maxItems ?? defaultMaxEntries));
    for (const name of new Set(alternatives.flatMap(({ properties = {} }) => Object.keys(properties))))
      this.#fields.set(name, new SizeLimits(alternatives.map(({ properties }) => properties?.[name])));
    const objects = alternatives.filter(({ type }) => type === 'object');
    this.#isStrict =
      objects.length > 0 && objects.every((alternative) => alternative.additionalProperties === false);
    const others = alternatives.flatMap((alternative) =>
      alternativesOf(alternative.items ?? alternative.additionalProperties),
    );
    this.#childLimits = others.length === 0 ? null : new SizeLimits(others);
  }

  /** Returns whether the schema will reject a field with this name. */
  rejects(field: string): boolean {
    return this.#isStrict && !this.#fields.has(field);
  }

  /** Returns the limits of a field or an item. */
  child(key: string | number): SizeLimits {
    return (
      (typeof key === 'string' ? this.#fields.get(key) : undefined) ?? this.#childLimits ?? defaultLimits
    );
  }
}

/** The limits of a value that no schema describes. */
export const defaultLimits: SizeLimits = new SizeLimits([]);

const cache = new WeakMap<z.ZodType, SizeLimits>();

/** Returns the limits that a schema declares with `.max()` on its lists. */
export function sizeLimitsOf(schema: z.ZodType): SizeLimits {
  const limits =
    cache.get(schema) ?? new SizeLimits([z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' })]);
  cache.set(schema, limits);
  return limits;
}

/** Returns the message for a list or an object that exceeds its limit, in the same form as zod's own. */
export function sizeLimitMessage(kind: 'items' | 'fields', maximum: number): string {
  return `Too big: expected at most ${maximum} ${kind}`;
}

/** Like `safeParse`, but rejects an oversized list by its length. Zod alone would validate every item first. */
export function parseWithinLimits<T>(schema: z.ZodType<T>, value: unknown): z.ZodSafeParseResult<T> {
  const issue = findOversizedList(value, sizeLimitsOf(schema), []);
  if (issue === null) return schema.safeParse(value);
  return { success: false, error: new z.ZodError([issue]) as z.ZodError<T> };
}

function findOversizedList(
  value: unknown,
  limits: SizeLimits,
  path: readonly (string | number)[],
): z.core.$ZodIssueTooBig | null {
  if (typeof value !== 'object' || value === null) return null;
  const { maxItems: maximum } = limits;
  if (Array.isArray(value) && value.length > maximum)
    return {
      code: 'too_big',
      origin: 'array',
      maximum,
      path: [...path],
      message: sizeLimitMessage('items', maximum),
    };
  for (const [key, inner] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    const issue =
      typeof inner === 'object' ? findOversizedList(inner, limits.child(key), [...path, key]) : null;
    if (issue !== null) return issue;
  }
  return null;
}

function alternativesOf(schema: unknown): JsonSchema[] {
  if (typeof schema !== 'object' || schema === null) return [];
  const { anyOf = [], oneOf = [], allOf = [] } = schema as JsonSchema;
  return [schema as JsonSchema, ...[...anyOf, ...oneOf, ...allOf].flatMap(alternativesOf)];
}
