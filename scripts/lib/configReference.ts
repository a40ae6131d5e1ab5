import * as z from 'zod';
import { aggregatorConfigSchema } from '../../src/contract/config/aggregatorConfig.ts';

/** Derives the JSON Schema and the reference tables of the aggregator's configuration from its parser. */

interface Schema {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly default?: unknown;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
}

/** Returns the JSON Schema. It cannot express the rules that relate several keys, which `check` tests. */
export function configJsonSchema(): object {
  return {
    title: 'Proxbox aggregator configuration',
    ...z.toJSONSchema(aggregatorConfigSchema, { io: 'input', target: 'draft-7' }),
  };
}

const code = (value: unknown): string => `\`${value}\``;
const variantsOf = (schema: Schema): readonly Schema[] => schema.oneOf ?? schema.anyOf ?? [schema];

/**
 * Returns the key, type, description and default of all settings, by the path of their section. Sections with the same
 * keys are listed once, under the shortest path.
 */
export function configSections(): ReadonlyMap<string, string[][]> {
  const sections = new Map<string, string[][]>();
  const pathsByContent = new Map<string, string>();
  const queue: [string, Schema][] = [['', configJsonSchema()]];
  const typeOf = (schema: Schema, path: string): string => {
    const variants = variantsOf(schema);
    if (variants.every(({ properties }) => properties !== undefined)) {
      const content = JSON.stringify(variants.map(({ properties }) => properties));
      const section = pathsByContent.get(content) ?? path;
      if (!pathsByContent.has(content)) queue.push([path, schema]);
      pathsByContent.set(content, section);
      return `[section](#${section.toLowerCase().replaceAll('.', '')})`;
    }
    if (variants.length > 1)
      return [...new Set(variants.map((variant) => typeOf(variant, path)))].join(' or ');
    if (schema.items !== undefined) return `list: ${typeOf(schema.items, path)}`;
    if (typeof schema.additionalProperties === 'object')
      return `map: ${typeOf(schema.additionalProperties, path)}`;
    return (
      schema.enum?.map(code).join(', ') ??
      ('const' in schema ? code(schema.const) : [schema.type].flat().join(' or '))
    );
  };
  for (const [path, schema] of queue) {
    const variants = variantsOf(schema);
    const keys = new Set(variants.flatMap(({ properties = {} }) => Object.keys(properties)));
    const rows = [...keys].map((key) => {
      const keyPath = path === '' ? key : `${path}.${key}`;
      const owners = variants.filter(({ properties = {} }) => key in properties);
      const fields = owners.flatMap(({ properties }) => properties?.[key] ?? []);
      const [field] = fields;
      if (field?.description === undefined)
        throw new Error(`The setting ${keyPath} needs a .describe() text.`);
      const [text, describedDefault] = field.description.split(' Default: ');
      return [
        code(key),
        [...new Set(fields.map((variant) => typeOf(variant, keyPath)))].join(', '),
        `${text}${scopeOf(owners, variants)}`,
        describedDefault?.slice(0, -1) ??
          (owners[0]?.required?.includes(key) ? 'required' : defaultOf(field)),
      ];
    });
    sections.set(path, rows);
  }
  return new Map([...sections].sort(([a], [b]) => (a < b ? -1 : 1)));
}

function defaultOf({ default: value }: Schema): string {
  return value === undefined || typeof value === 'object' ? '' : code(value);
}

/** Names the values of `type` that have a key, unless all do. */
function scopeOf(owners: readonly Schema[], variants: readonly Schema[]): string {
  const types = (list: readonly Schema[]): string =>
    list
      .flatMap(({ properties }) => properties?.type?.enum ?? [properties?.type?.const])
      .map(code)
      .join(', ');
  const others = variants.filter((variant) => !owners.includes(variant));
  if (others.length === 0) return '';
  return others.length < owners.length ? ` Not for ${types(others)}.` : ` Only for ${types(owners)}.`;
}
