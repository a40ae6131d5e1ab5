/** Normalizes and compares host names. */

/**
 * Returns a name in lower case without its domain: `web-1` for `Web-1.example.net`. Names such as `app-1.2` have no
 * domain.
 */
export function shortName(name: string): string {
  const lower = name.toLowerCase().replace(/\.$/, '');
  return /^([^.\s]+)(?:\.[a-z0-9_-]+)*\.[a-z][a-z0-9-]*$/.exec(lower)?.[1] ?? lower;
}

/** Compares two names, ignoring case. */
export function isSameName(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}
