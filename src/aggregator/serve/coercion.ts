import type { RawRow } from '../../pve/values.ts';

/*
 * Type coercion for the proxbox-api-compatible routes. Proxmox sends flags as 0/1 or as words, and some versions use
 * kebab-case keys. Zero is always preserved as a value.
 */

const trueValues = new Set(['1', 'true', 'yes', 'on']);
const falseValues = new Set(['0', 'false', 'no', 'off', '']);

/** Converts booleans, integers and digit strings to an integer. Anything else, including floats, becomes `null`. */
export function coerceInt(value: unknown): number | null {
  if (typeof value === 'boolean') return value ? 1 : 0;
  if (typeof value === 'number') return Number.isSafeInteger(value) ? value : null;
  if (typeof value === 'string' && /^\d{1,15}$/.test(value)) return Number(value);
  return null;
}

/** Converts booleans, numbers and words such as "yes" or "off" to a boolean. Anything else becomes `null`. */
export function coerceBool(value: unknown): boolean | null {
  if (typeof value === 'boolean') return value;
  if (typeof value === 'number') return Number.isNaN(value) ? null : value !== 0;
  if (typeof value !== 'string') return null;
  const normalized = value.trim().toLowerCase();
  if (trueValues.has(normalized)) return true;
  return falseValues.has(normalized) ? false : null;
}

/** Returns a string unchanged, and `null` for anything else. */
export function coerceText(value: unknown): string | null {
  return typeof value === 'string' ? value : null;
}

/** Converts finite numbers and decimal strings to a number, for values such as loads and sizes. */
export function coerceNumber(value: unknown): number | null {
  if (typeof value === 'number') return Number.isFinite(value) ? value : null;
  if (typeof value === 'string' && /^-?\d{1,15}(\.\d{1,15})?$/.test(value)) return Number(value);
  return null;
}

/** Returns the value of the snake-case key, or otherwise of the kebab-case key. */
export function getAliasedField(row: RawRow, underscoreKey: string, kebabKey: string): unknown {
  return row[underscoreKey] ?? row[kebabKey];
}
