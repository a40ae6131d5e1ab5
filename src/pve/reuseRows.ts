import type { PveRows } from './values.ts';

/** Preserves the identity of unchanged rows between polls. */

/**
 * Returns the previous row if the new one is equal to it, otherwise the new one. Long lists have their own function,
 * because comparing named fields is several times faster.
 */
type ReuseRow<T> = (row: T, previousRow: T | undefined) => T;

/**
 * Reuses the previous response's row objects for unchanged rows, so that consumers can detect changes by identity.
 * Rows keep their previous order, because Proxmox returns many lists in random order, and new rows come last. Returns
 * the previous list itself if nothing changed. Rows must be flat and have the same fields.
 */
export function reuseRows<T extends object>(
  previous: PveRows<T> | undefined,
  current: PveRows<T>,
  keyOf: (row: T) => unknown,
  reuse: ReuseRow<T> = reuseIfEqual,
): PveRows<T> {
  if (previous === undefined)
    return { rows: current.rows.map((row) => reuse(row, undefined)), dropped: current.dropped };
  const previousRows = previous.rows;
  const reused = new Array<T | undefined>(previousRows.length).fill(undefined);
  const added: T[] = [];
  let reusedCount = 0;
  // The index is built only if a row has changed position.
  let indexes: ReadonlyMap<unknown, number> | null = null;
  let changed = previous.dropped !== current.dropped || previousRows.length !== current.rows.length;
  // An index loop, because `entries()` would allocate an object per row.
  for (let index = 0; index < current.rows.length; index += 1) {
    const row = current.rows[index] as T;
    const key = keyOf(row);
    let position: number | undefined = index;
    let previousRow = previousRows[index];
    if (previousRow === undefined || keyOf(previousRow) !== key) {
      indexes ??= indexByKey(previousRows, keyOf);
      position = indexes.get(key);
      previousRow = position === undefined ? undefined : previousRows[position];
    }
    const next = reuse(row, previousRow);
    // A duplicate key is appended as a new row.
    if (position === undefined || reused[position] !== undefined) added.push(next);
    else {
      reused[position] = next;
      reusedCount += 1;
    }
    changed ||= next !== previousRow;
  }
  if (!changed && added.length === 0) return previous;
  const hasSameKeys = reusedCount === previousRows.length && added.length === 0;
  const rows = hasSameKeys ? (reused as T[]) : [...reused.filter((row) => row !== undefined), ...added];
  if (indexes !== null && hasSameKeys) indexCache.set(rows, indexes);
  return { rows, dropped: current.dropped };
}

/** Caches row positions by key. They do not change between polls of a stable cluster. */
const indexCache = new WeakMap<readonly object[], ReadonlyMap<unknown, number>>();

function indexByKey<T extends object>(
  rows: readonly T[],
  keyOf: (row: T) => unknown,
): ReadonlyMap<unknown, number> {
  const cachedIndexes = indexCache.get(rows);
  if (cachedIndexes !== undefined) return cachedIndexes;
  const indexes = new Map(rows.map((row, position) => [keyOf(row), position]));
  indexCache.set(rows, indexes);
  return indexes;
}

function reuseIfEqual<T extends object>(row: T, previousRow: T | undefined): T {
  if (previousRow === undefined) return row;
  for (const name in previousRow) if (previousRow[name] !== row[name]) return row;
  return previousRow;
}
