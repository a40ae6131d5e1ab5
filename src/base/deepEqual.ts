/** Compares two plain JSON values by content. It uses loops, because a large fleet calls it millions of times a minute. */
export function deepEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a) || Array.isArray(b)) {
    if (!Array.isArray(a) || !Array.isArray(b) || a.length !== b.length) return false;
    for (let index = 0; index < a.length; index += 1)
      if (a[index] !== b[index] && !deepEqual(a[index], b[index])) return false;
    return true;
  }
  let keyCount = 0;
  for (const key in a) {
    const own = (a as Record<string, unknown>)[key];
    const other = (b as Record<string, unknown>)[key];
    if ((own !== other || own === undefined) && !(Object.hasOwn(b, key) && deepEqual(own, other)))
      return false;
    keyCount += 1;
  }
  for (const _key in b) keyCount -= 1;
  return keyCount === 0;
}
