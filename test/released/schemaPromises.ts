// Converts JSON schemas to one promise per line: what a response contains, and what a request, document or setting
// accepts.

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
export type Obligation = 'gives' | 'may give' | 'needs' | 'takes';

interface Found {
  readonly types: Set<string>;
  isSure: boolean;
}

/** Returns lines in the format `WHERE gives PATH: TYPES`. References are resolved against `root`. */
export function schemaPromises(
  where: string,
  schema: JsonSchema,
  direction: 'answer' | 'request',
  root: unknown = schema,
): string[] {
  const found = new Map<string, Found>();
  visit(schema, '', true, []);
  return [...found].flatMap(([path, { types, isSure }]) => {
    const verb: Obligation = direction === 'answer' ? (isSure ? 'gives' : 'may give') : isSure ? 'needs' : 'takes';
    return types.size === 0
      ? []
      : [`${where} ${verb} ${path === '' ? 'value' : path}: ${[...types].sort().join(' ')}`];
  });

  function note(path: string, types: readonly string[], isSure: boolean): void {
    const known = found.get(path);
    if (known === undefined) {
      found.set(path, { types: new Set(types), isSure });
      return;
    }
    for (const type of types) known.types.add(type);
    known.isSure &&= isSure;
  }

  function visit(given: JsonSchema, path: string, isSure: boolean, refs: readonly string[]): void {
    if (given.$ref !== undefined) {
      // A recursive schema is described once.
      if (!refs.includes(given.$ref)) visit(resolve(given.$ref), path, isSure, [...refs, given.$ref]);
      return;
    }
    const variants = given.anyOf ?? given.oneOf;
    if (variants !== undefined) {
      const objects = variants.filter(({ properties }) => properties !== undefined);
      for (const variant of variants) {
        visit(variant, path, isSure, refs);
        // A field that another variant lacks is optional.
        for (const name of Object.keys(variant.properties ?? {}))
          if (objects.some(({ properties }) => properties?.[name] === undefined))
            note(`${path}${path === '' ? '' : '.'}${name}`, [], false);
      }
      return;
    }
    for (const part of given.allOf ?? []) visit(part, path, isSure, refs);
    note(path, typesOf(given), isSure);
    for (const [name, property] of Object.entries(given.properties ?? {})) {
      const isThere =
        given.required?.includes(name) === true || (direction === 'answer' && 'default' in property);
      visit(property, `${path}${path === '' ? '' : '.'}${name}`, isThere, refs);
    }
    if (given.items !== undefined) visit(given.items, `${path}[]`, true, refs);
    if (typeof given.additionalProperties === 'object')
      visit(given.additionalProperties, `${path}${path === '' ? '' : '.'}*`, true, refs);
  }

  function typesOf(given: JsonSchema): string[] {
    // Responses may gain enum values, but a request value that was accepted must stay accepted.
    const values = given.enum ?? (given.const === undefined ? undefined : [given.const]);
    if (values !== undefined)
      return values.map((value) =>
        direction === 'request' ? JSON.stringify(value) : value === null ? 'null' : typeof value,
      );
    if (given.type === undefined)
      return given.allOf === undefined && given.properties === undefined ? ['anything'] : [];
    const types = typeof given.type === 'string' ? [given.type] : given.type;
    return direction === 'request' ? [...types, ...limitsOf(given)] : [...types];
  }

  function limitsOf(given: JsonSchema): string[] {
    const limits = (['minimum', 'maximum', 'minLength', 'maxLength', 'minItems', 'maxItems'] as const).map(
      (name) => [name, given[name]] as const,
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
