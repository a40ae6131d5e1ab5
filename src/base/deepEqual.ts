/** Compares two plain JSON values by content. */
export function deepEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a) || Array.isArray(b)) {
    if (!Array.isArray(a) || !Array.isArray(b) || a.length !== b.length) return false;
    return a.every((item, index) => deepEqual(item, b[index]));
  }
  const keys = Object.keys(a);
  if (keys.length !== Object.keys(b).length) return false;
  return keys.every((key) => {
    const own = (a as Record<string, unknown>)[key];
    const other = (b as Record<string, unknown>)[key];
    return (own === other && own !== undefined) || (Object.hasOwn(b, key) && deepEqual(own, other));
  });
}
