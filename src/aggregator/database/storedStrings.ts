/** Parses a column with a JSON array of strings. Anything else is an empty list. */
export function parseStoredStrings(json: string | null): string[] {
  try {
    const value: unknown = JSON.parse(json ?? '[]');
    return Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
  } catch {
    return [];
  }
}
