import { isJsonObject } from '../../../pve/values.ts';
import { type AllowedFields, type FieldRule, guestConfigFields } from './allowedFields.ts';

/** Returns what a recording stores for a text, a number or a key of a map. */
export type MapValue = (value: string | number, rule: FieldRule, field: string) => string | number;

const maxDepth = 40;

const ruleTables = new WeakMap<AllowedFields, ReadonlyMap<string, FieldRule>>();

function ruleOf(allowed: AllowedFields, field: string): FieldRule | undefined {
  const rules =
    ruleTables.get(allowed) ??
    new Map(
      Object.entries(allowed).flatMap(([rule, fields]) =>
        fields.split(/\s+/).map((name) => [name, rule as FieldRule] as const),
      ),
    );
  ruleTables.set(allowed, rules);
  return rules.get(field) ?? rules.get(field.replace(/\d{1,3}/, '#').replaceAll(' ', '_'));
}

/** Copies the allowed fields of a reply, and passes each of their values through `map`. */
export function filterFields(data: unknown, allowed: AllowedFields, map: MapValue, rootField = '$'): unknown {
  const visit = (value: unknown, field: string, depth: number): unknown => {
    const rule = ruleOf(allowed, field) ?? 'plain';
    if (depth > maxDepth) return null;
    if (rule === 'configFile') return typeof value === 'string' ? filterConfigFile(value, map) : null;
    if (rule === 'pendingRows') return Array.isArray(value) ? filterPendingRows(value, map) : null;
    if (rule === 'rawOptions') return filterRawOptions(value, map);
    if (typeof value === 'string' || typeof value === 'number') return map(value, rule, field);
    if (Array.isArray(value)) return value.map((item) => visit(item, field, depth + 1));
    if (!isJsonObject(value)) return value;
    return Object.fromEntries(
      Object.entries(value).flatMap(([key, item]) => {
        if (rule === 'map') return [[map(key, 'plain', field), visit(item, `${field}.*`, depth + 1)]];
        return ruleOf(allowed, key) === undefined ? [] : [[key, visit(item, key, depth + 1)]];
      }),
    );
  };
  return visit(data, rootField, 0);
}

function isConfigKey(key: unknown): key is string {
  return typeof key === 'string' && ruleOf(guestConfigFields, key) !== undefined;
}

function filterPendingRows(rows: readonly unknown[], map: MapValue): unknown[] {
  return rows.filter(isJsonObject).flatMap(({ key, ...row }) => {
    if (!isConfigKey(key)) return [];
    const values = ['value', 'pending', 'delete']
      .filter((field) => field in row)
      .map((field) => [
        field,
        filterFields(row[field], guestConfigFields, map, field === 'delete' ? field : key),
      ]);
    return { key, ...Object.fromEntries(values) };
  });
}

/** Keeps the current settings and the list of saved disks. All other comments are the guest's notes. */
function filterConfigFile(text: string, map: MapValue): string {
  const [current = ''] = text.split(/^\[/m, 1);
  const settings = current.split('\n').flatMap((line) => {
    const [, key = '', value = ''] = /^([\w.-]+)\s*[:=]\s*(.*)/.exec(line) ?? [];
    if (key.startsWith('lxc.')) return `${map(key, 'plain', key)}:`;
    return isConfigKey(key) ? `${key}: ${filterFields(value, guestConfigFields, map, key)}` : [];
  });
  const savedDisks = (text.match(/^#qmdump#map:\S+$/gm) ?? []).map((line) => map(line, 'plain', '$'));
  return [...settings, ...savedDisks, ''].join('\n');
}

/** Raw options can hold passwords and environment variables. */
function filterRawOptions(value: unknown, map: MapValue): unknown {
  if (typeof value === 'string')
    return map(
      value.match(/\bvfio-|\bhost(?:dev|bus|addr|device)?=|\/dev\/[^\s,'"]*/g)?.join(' ') ?? '',
      'plain',
      'args',
    );
  if (!Array.isArray(value)) return null;
  return value.flatMap((option) =>
    Array.isArray(option) && option[0] === 'lxc.mount.entry'
      ? [[option[0], map(/\S+/.exec(String(option[1]))?.[0] ?? '', 'plain', 'lxc')]]
      : [],
  );
}
