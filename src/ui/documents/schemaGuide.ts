import type { SchemaNode } from './documentSchema.ts';
import { intentEditorMessages } from './intentEditorMessages.ts';
import type { SourcePath } from './sourceTree.ts';

/** Looks up the schema, keys and allowed values for a path in an intent document. */

/** A key that is allowed in a mapping, with its schema. */
export interface SchemaField {
  readonly key: string;
  readonly schema: SchemaNode;
  readonly required: boolean;
}

/**
 * Returns the schema variants for the value at a path. Variants that contradict the existing data, such as those for
 * another `op`, are omitted unless all of them do.
 */
export function schemasAt(root: SchemaNode, path: SourcePath, value: unknown): SchemaNode[] {
  let forms = fitting(root, value);
  let inner: unknown = value;
  for (const step of path) {
    inner = stepInto(inner, step);
    forms = forms.flatMap((form) => {
      const next = typeof step === 'number' ? form.items : childOf(form, step);
      return next === undefined ? [] : fitting(next, inner);
    });
  }
  return forms;
}

/** Returns the distinct keys that are allowed in the mapping at a path, required ones first. */
export function fieldsAt(root: SchemaNode, path: SourcePath, value: unknown): SchemaField[] {
  const fields = new Map<string, SchemaField>();
  for (const form of schemasAt(root, path, value))
    for (const [key, schema] of Object.entries(form.properties ?? {})) {
      const required = form.required?.includes(key) === true;
      const known = fields.get(key);
      if (known === undefined) fields.set(key, { key, schema, required });
      else if (known.schema.const !== undefined && schema.const !== undefined)
        fields.set(key, { ...known, schema: { ...known.schema, ...bothConstants(known.schema, schema) } });
    }
  return [...fields.values()].sort((a, b) => Number(b.required) - Number(a.required));
}

/** Returns the values that a schema enumerates: its `enum`, its `const`, or `true` and `false`. */
export function namedValues(schema: SchemaNode): readonly unknown[] {
  if (schema.enum !== undefined) return schema.enum;
  if (schema.const !== undefined) return [schema.const];
  return schema.type === 'boolean' ? [true, false] : [];
}

/** Formats a schema's type and limits: "integer, 100 to 999999999". */
export function typeText(schema: SchemaNode): string {
  const values = namedValues(schema);
  if (values.length > 0 && schema.type !== 'boolean') return values.map((value) => `\`${value}\``).join(', ');
  const typeNames: Readonly<Record<string, () => string>> = {
    integer: intentEditorMessages.typeInteger,
    number: intentEditorMessages.typeNumber,
    string: intentEditorMessages.typeString,
    boolean: intentEditorMessages.typeBoolean,
    array: intentEditorMessages.typeList,
    object: intentEditorMessages.typeMapping,
  };
  const type = typeNames[schema.type ?? '']?.() ?? intentEditorMessages.typeUnion();
  if (schema.minimum !== undefined && schema.maximum !== undefined)
    return intentEditorMessages.typeWithRange({ type, min: schema.minimum, max: schema.maximum });
  if (schema.minLength !== undefined && schema.maxLength !== undefined)
    return intentEditorMessages.typeWithLength({ type, min: schema.minLength, max: schema.maxLength });
  return type;
}

function bothConstants(left: SchemaNode, right: SchemaNode): Pick<SchemaNode, 'enum' | 'description'> {
  const values = new Set([...namedValues(left), ...namedValues(right)]);
  return values.size === 1
    ? {}
    : { enum: [...values], description: intentEditorMessages.operationDescription() };
}

function childOf(form: SchemaNode, key: string): SchemaNode | undefined {
  const own = form.properties;
  if (own !== undefined && Object.hasOwn(own, key)) return own[key];
  return typeof form.additionalProperties === 'object' ? form.additionalProperties : undefined;
}

function fitting(schema: SchemaNode, value: unknown): SchemaNode[] {
  const forms = schema.oneOf ?? schema.anyOf;
  if (forms === undefined) return [schema];
  const agreeing = forms.filter((form) => !contradicts(form, value));
  return (agreeing.length > 0 ? agreeing : forms).map((form) => ({
    ...(schema.description === undefined ? {} : { description: schema.description }),
    ...form,
  }));
}

/** Whether one of a variant's constants differs from the value in the document. */
function contradicts(form: SchemaNode, value: unknown): boolean {
  return Object.entries(form.properties ?? {}).some(([key, schema]) => {
    const written = stepInto(value, key);
    return schema.const !== undefined && typeof written === 'string' && written !== schema.const;
  });
}

function stepInto(value: unknown, step: string | number): unknown {
  return typeof value === 'object' && value !== null
    ? (value as Readonly<Record<string | number, unknown>>)[step]
    : undefined;
}
