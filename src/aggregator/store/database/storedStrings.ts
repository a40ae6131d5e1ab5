import { parseJson } from '../../../base/parseJson.ts';

/** Parses a column with a JSON array of strings. Anything else is an empty list. */
export function parseStoredStrings(json: string | null): string[] {
  const value: unknown = parseJson(json ?? '[]');
  return Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
}
