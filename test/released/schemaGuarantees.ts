// Converts JSON schemas to one compatibility guarantee per line: what a response contains, and what a request, document
// or setting accepts.

export interface JsonSchema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: boolean | JsonSchema;
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly allOf?: readonly JsonSchema[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly default?: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly $defs?: Readonly<Record<string, JsonSchema>>;
  readonly definitions?: Readonly<Record<string, JsonSchema>>;
}

/**
 * `gives` and `may give` are required and optional response fields. `needs` and `takes` are required and optional
 * request fields.
 */
export type FieldRequirement = 'gives' | 'may give' | 'needs' | 'takes';

interface FieldSummary {
  readonly types: Set<string>;
  isRequired: boolean;
}

/** Returns lines in the format `WHERE gives PATH: TYPES`. References are resolved against `root`. */
export function schemaGuarantees(
  where: string,
  schema: JsonSchema,
  direction: 'answer' | 'request',
  root: unknown = schema,
): string[] {
  const found = new Map<string, FieldSummary>();
  visit(schema, '', true, []);
  return [...found].flatMap(([path, { types, isRequired }]) => {
    const verb: FieldRequirement =
      direction === 'answer' ? (isRequired ? 'gives' : 'may give') : isRequired ? 'needs' : 'takes';
    return types.size === 0
      ? []
      : [`${where} ${verb} ${path === '' ? 'value' : path}: ${[...types].sort().join(' ')}`];
  });

  function record(path: string, types: readonly string[], isRequired: boolean): void {
    const known = found.get(path);
    if (known === undefined) {
      found.set(path, { types: new Set(types), isRequired });
      return;
    }
    for (const type of types) known.types.add(type);
    known.isRequired &&= isRequired;
  }

  function visit(current: JsonSchema, path: string, isRequired: boolean, refs: readonly string[]): void {
    if (current.$ref !== undefined) {
      // A recursive schema is described once.
      if (!refs.includes(current.$ref))
        visit(resolve(current.$ref), path, isRequired, [...refs, current.$ref]);
      return;
    }
    const variants = current.anyOf ?? current.oneOf;
    if (variants !== undefined) {
      const objects = variants.filter(({ properties }) => properties !== undefined);
      for (const variant of variants) {
        visit(variant, path, isRequired, refs);
        // A field that another variant lacks is optional.
        for (const name of Object.keys(variant.properties ?? {}))
          if (objects.some(({ properties }) => properties?.[name] === undefined))
            record(`${path}${path === '' ? '' : '.'}${name}`, [], false);
      }
      return;
    }
    for (const part of current.allOf ?? []) visit(part, path, isRequired, refs);
    record(path, typesOf(current), isRequired);
    for (const [name, property] of Object.entries(current.properties ?? {})) {
      const isPresent =
        current.required?.includes(name) === true || (direction === 'answer' && 'default' in property);
      visit(property, `${path}${path === '' ? '' : '.'}${name}`, isPresent, refs);
    }
    if (current.items !== undefined) visit(current.items, `${path}[]`, true, refs);
    if (typeof current.additionalProperties === 'object')
      visit(current.additionalProperties, `${path}${path === '' ? '' : '.'}*`, true, refs);
  }

  function typesOf(current: JsonSchema): string[] {
    // Responses may gain enum values, but a request value that was accepted must stay accepted.
    const values = current.enum ?? (current.const === undefined ? undefined : [current.const]);
    if (values !== undefined)
      return values.map((value) =>
        direction === 'request' ? JSON.stringify(value) : value === null ? 'null' : typeof value,
      );
    if (current.type === undefined)
      return current.allOf === undefined && current.properties === undefined ? ['anything'] : [];
    const types = typeof current.type === 'string' ? [current.type] : current.type;
    return direction === 'request' ? [...types, ...limitsOf(current)] : [...types];
  }

  function limitsOf(current: JsonSchema): string[] {
    const limits = (['minimum', 'maximum', 'minLength', 'maxLength', 'minItems', 'maxItems'] as const).map(
      (name) => [name, current[name]] as const,
    );
    // The safe integer range is not a limit of the API.
    return limits
      .filter(([, limit]) => limit !== undefined && Math.abs(limit) < Number.MAX_SAFE_INTEGER)
      .map(([name, limit]) => `${name}=${limit}`);
  }

  function resolve(ref: string): JsonSchema {
    let at = root as Record<string, unknown>;
    for (const part of ref.replace(/^#\//, '').split('/'))
      at = at[part.replaceAll('~1', '/').replaceAll('~0', '~')] as Record<string, unknown>;
    return at as JsonSchema;
  }
}
