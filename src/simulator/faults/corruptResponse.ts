/** Corrupts API responses to test how clients handle invalid data. */

/** Truncates a JSON body so that it is invalid although the HTTP response is complete. */
export function truncateJson(body: string): string {
  return `${body.slice(0, Math.max(1, Math.floor(body.length * 0.6)))},,}`;
}

/**
 * Replaces every value with one of another type: numbers with strings, strings with numbers or arrays, and arrays
 * with objects. The envelope is kept, so a client must validate the values.
 */
export function corruptTypes(data: unknown): unknown {
  if (Array.isArray(data)) {
    return data.length === 0 ? {} : data.map((row, index) => (index % 5 === 4 ? 'row' : corruptRow(row)));
  }
  return data === null ? 'null' : corruptRow(data);
}

function corruptRow(value: unknown): unknown {
  if (value === null || typeof value !== 'object') return corruptValue(value);
  if (Array.isArray(value)) return { 0: value.length };
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, corruptValue(inner)]));
}

function corruptValue(value: unknown): unknown {
  if (typeof value === 'number') return value % 2 === 0 ? 'many' : { value };
  if (typeof value === 'string') return value.length % 2 === 0 ? value.length : [value];
  if (value === null) return false;
  return Array.isArray(value) ? { length: value.length } : [];
}

/** A login page, as some proxies return in place of an API response. */
export const htmlPage =
  '<!DOCTYPE html><html><head><title>Gateway login</title></head><body><form method="post"><input name="user"></form></body></html>';
