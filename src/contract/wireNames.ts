import * as z from 'zod';
import { isRecord } from '../base/parseJson.ts';
import { outputSchemaOf } from './schemas/outputSchemas.ts';

/**
 * Maps released field names and enum values to the names that the code uses. Schemas declare the code's names, and
 * annotate those that differ on the wire. JSON passes through {@link toWire} before it is sent, and through
 * {@link fromWire} before it is parsed.
 */

type Schema = z.core.$ZodType;
type Direction = 'toWire' | 'fromWire';
type Mapper = (value: unknown) => unknown;

const fieldNames = new WeakMap<Schema, string>();
const enumValues = new WeakMap<z.core.$ZodTypeDef, ReadonlyMap<unknown, string>>();

/** Declares the wire name of the object field that has this schema. */
export function wireName<Field extends z.ZodType>(name: string, schema: Field): Field {
  // Several fields can share one schema, so attach the name to a clone.
  const field = schema.clone();
  fieldNames.set(field, name);
  return field;
}

/** The wire names of enum values. */
export type WireValues<Value extends string> = { readonly [Name in Value]?: string };

/** Returns an enum in which some values have a different name on the wire. */
export function wireEnum<const Values extends readonly string[]>(
  values: Values,
  wireValues: WireValues<string>,
) {
  const schema = z.enum(values);
  enumValues.set(schema._zod.def, new Map(Object.entries(wireValues) as [string, string][]));
  return schema;
}

/** Returns the wire name of a field. */
export function wireNameOf(key: string, field: Schema): string {
  // `describe` returns a copy, whose parent has the name.
  const { parent } = field._zod;
  return fieldNames.get(field) ?? (parent === undefined ? key : wireNameOf(key, parent));
}

/** Converts a value to wire names before it is serialized. Nested values that need no renaming are not copied. */
export function toWire(schema: Schema, value: unknown): unknown {
  return (mapperOf(schema, 'toWire') ?? identity)(value);
}

/** Converts unvalidated JSON from wire names to internal names. Invalid values are left unchanged for validation. */
export function fromWire(schema: Schema, value: unknown): unknown {
  return (mapperOf(schema, 'fromWire') ?? identity)(value);
}

/** Returns the wire name of an enum value, for records that store it as free text. */
export function wireValue<Value extends string>(schema: z.ZodType<Value>, value: Value): string {
  return String(toWire(schema, value));
}

/** Parses JSON that uses wire names. */
export function parseWire<Reply extends z.ZodType>(
  schema: Reply,
  value: unknown,
): z.ZodSafeParseResult<z.output<Reply>> {
  return schema.safeParse(fromWire(schema, value));
}

const identity: Mapper = (value) => value;

const mappers: Record<Direction, WeakMap<Schema, Mapper | null>> = {
  toWire: new WeakMap(),
  fromWire: new WeakMap(),
};

/** Returns `null` if nothing in the schema is renamed. */
function mapperOf(schema: Schema, direction: Direction): Mapper | null {
  const cache = mappers[direction];
  if (!cache.has(schema)) {
    // The placeholder ends the recursion of schemas that contain themselves.
    cache.set(schema, null);
    cache.set(schema, createMapper(schema, direction));
  }
  return cache.get(schema) ?? null;
}

function createMapper(schema: Schema, direction: Direction): Mapper | null {
  const inner = (part: Schema): Mapper | null => mapperOf(part, direction);
  const output = outputSchemaOf(schema);
  if (output !== undefined) return inner(output);
  const { def } = (schema as z.core.$ZodTypes)._zod;
  if ('innerType' in def) return inner(def.innerType);
  switch (def.type) {
    case 'object':
      return objectMapper(def.shape, direction);
    case 'enum':
      return enumMapper(enumValues.get(def), direction);
    case 'array': {
      const map = inner(def.element);
      return map && ((value) => (Array.isArray(value) ? value.map(map) : value));
    }
    case 'record': {
      const map = inner(def.valueType);
      return map && ((value) => (isRecord(value) ? mapValues(value, map) : value));
    }
    case 'pipe':
      return inner(def.out) ?? inner(def.in);
    case 'union': {
      const maps = def.options.flatMap((option) => inner(option) ?? []);
      return maps.length === 0 ? null : (value) => maps.reduce((mapped, map) => map(mapped), value);
    }
    default:
      return null;
  }
}

function objectMapper(shape: z.core.$ZodShape, direction: Direction): Mapper | null {
  const fields = Object.entries(shape).flatMap(([key, field]) => {
    const name = wireNameOf(key, field);
    const map = mapperOf(field, direction);
    const [from, to] = direction === 'toWire' ? [key, name] : [name, key];
    return from === to && map === null ? [] : [{ from, to, map: map ?? identity }];
  });
  if (fields.length === 0) return null;
  return (value) => {
    if (!isRecord(value)) return value;
    const mapped = { ...value };
    for (const { from, to, map } of fields) {
      if (value[from] === undefined) continue;
      // JSON omits undefined fields, and `delete` would make the copies of a large fleet slow.
      mapped[from] = undefined;
      mapped[to] = map(value[from]);
    }
    return mapped;
  };
}

function enumMapper(values: ReadonlyMap<unknown, string> | undefined, direction: Direction): Mapper | null {
  if (values === undefined || values.size === 0) return null;
  const names = new Map<unknown, unknown>(
    [...values].map(([value, name]) => (direction === 'toWire' ? [value, name] : [name, value])),
  );
  return (value) => names.get(value) ?? value;
}

function mapValues(record: Readonly<Record<string, unknown>>, map: Mapper): Record<string, unknown> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value)]));
}
