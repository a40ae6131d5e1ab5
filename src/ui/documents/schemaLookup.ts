import type { SourcePath } from '../../contract/source/sourceTree.ts';
import type { SchemaNode } from './documentSchema.ts';
import { intentEditorMessages } from './intentEditorMessages.ts';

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
  let variants = matchingVariants(root, value);
  let inner: unknown = value;
  for (const step of path) {
    inner = stepInto(inner, step);
    variants = variants.flatMap((variant) => {
      const next = typeof step === 'number' ? variant.items : childOf(variant, step);
      return next === undefined ? [] : matchingVariants(next, inner);
    });
  }
  return variants;
}

/** Returns the distinct keys that are allowed in the mapping at a path, required ones first. */
export function fieldsAt(root: SchemaNode, path: SourcePath, value: unknown): SchemaField[] {
  const fields = new Map<string, SchemaField>();
  for (const variant of schemasAt(root, path, value))
    for (const [key, schema] of Object.entries(variant.properties ?? {})) {
      const required = variant.required?.includes(key) === true;
      const existing = fields.get(key);
      if (existing === undefined) fields.set(key, { key, schema, required });
      else if (existing.schema.const !== undefined && schema.const !== undefined)
        fields.set(key, {
          ...existing,
          schema: { ...existing.schema, ...mergeConstants(existing.schema, schema) },
        });
    }
  return [...fields.values()].sort((a, b) => Number(b.required) - Number(a.required));
}

/** Returns the values that a schema enumerates: its `enum`, its `const`, or `true` and `false`. */
export function allowedValues(schema: SchemaNode): readonly unknown[] {
  if (schema.enum !== undefined) return schema.enum;
  if (schema.const !== undefined) return [schema.const];
  return schema.type === 'boolean' ? [true, false] : [];
}

/** Formats a schema's type and limits: "integer, 100 to 999999999". */
export function typeText(schema: SchemaNode): string {
  const values = allowedValues(schema);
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

function mergeConstants(left: SchemaNode, right: SchemaNode): Pick<SchemaNode, 'enum' | 'description'> {
  const values = new Set([...allowedValues(left), ...allowedValues(right)]);
  return values.size === 1
    ? {}
    : { enum: [...values], description: intentEditorMessages.operationDescription() };
}

function childOf(variant: SchemaNode, key: string): SchemaNode | undefined {
  const properties = variant.properties;
  if (properties !== undefined && Object.hasOwn(properties, key)) return properties[key];
  return typeof variant.additionalProperties === 'object' ? variant.additionalProperties : undefined;
}

function matchingVariants(schema: SchemaNode, value: unknown): SchemaNode[] {
  const variants = schema.oneOf ?? schema.anyOf;
  if (variants === undefined) return [schema];
  const matching = variants.filter((variant) => !contradicts(variant, value));
  return (matching.length > 0 ? matching : variants).map((variant) => ({
    ...(schema.description === undefined ? {} : { description: schema.description }),
    ...variant,
  }));
}

/** Whether one of a variant's constants differs from the value in the document. */
function contradicts(variant: SchemaNode, value: unknown): boolean {
  return Object.entries(variant.properties ?? {}).some(([key, schema]) => {
    const actual = stepInto(value, key);
    return schema.const !== undefined && typeof actual === 'string' && actual !== schema.const;
  });
}

function stepInto(value: unknown, step: string | number): unknown {
  return typeof value === 'object' && value !== null
    ? (value as Readonly<Record<string | number, unknown>>)[step]
    : undefined;
}
