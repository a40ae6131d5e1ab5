import type { PveRows } from './values.ts';

/**
 * Returns the previous row if the new one is equal to it, otherwise the new one. Long lists have their own function,
 * because comparing named fields is several times faster.
 */
type KeepRow<T> = (row: T, known: T | undefined) => T;

/**
 * Reuses the previous response's row objects for unchanged rows, so that consumers can detect changes by identity.
 * Rows keep their previous order, because Proxmox returns many lists in random order, and new rows come last. Returns
 * the previous list itself if nothing changed. Rows must be flat and have the same fields.
 */
export function keepRows<T extends object>(
  before: PveRows<T> | undefined,
  now: PveRows<T>,
  keyOf: (row: T) => unknown,
  keep: KeepRow<T> = keepEqual,
): PveRows<T> {
  if (before === undefined)
    return { rows: now.rows.map((row) => keep(row, undefined)), dropped: now.dropped };
  const old = before.rows;
  const reused = new Array<T | undefined>(old.length).fill(undefined);
  const added: T[] = [];
  let found = 0;
  // The index is built only if a row has changed position.
  let places: ReadonlyMap<unknown, number> | null = null;
  let changed = before.dropped !== now.dropped || old.length !== now.rows.length;
  // An index loop, because `entries()` would allocate an object per row.
  for (let index = 0; index < now.rows.length; index += 1) {
    const row = now.rows[index] as T;
    const key = keyOf(row);
    let place: number | undefined = index;
    let known = old[index];
    if (known === undefined || keyOf(known) !== key) {
      places ??= placesIn(old, keyOf);
      place = places.get(key);
      known = place === undefined ? undefined : old[place];
    }
    const next = keep(row, known);
    // A duplicate key is appended as a new row.
    if (place === undefined || reused[place] !== undefined) added.push(next);
    else {
      reused[place] = next;
      found += 1;
    }
    changed ||= next !== known;
  }
  if (!changed && added.length === 0) return before;
  const isAsBefore = found === old.length && added.length === 0;
  const rows = isAsBefore ? (reused as T[]) : [...reused.filter((row) => row !== undefined), ...added];
  if (places !== null && isAsBefore) placesOf.set(rows, places);
  return { rows, dropped: now.dropped };
}

/** Caches row positions by key. They do not change between polls of a stable cluster. */
const placesOf = new WeakMap<readonly object[], ReadonlyMap<unknown, number>>();

function placesIn<T extends object>(
  rows: readonly T[],
  keyOf: (row: T) => unknown,
): ReadonlyMap<unknown, number> {
  const known = placesOf.get(rows);
  if (known !== undefined) return known;
  const places = new Map(rows.map((row, at) => [keyOf(row), at]));
  placesOf.set(rows, places);
  return places;
}

function keepEqual<T extends object>(row: T, known: T | undefined): T {
  if (known === undefined) return row;
  for (const name in known) if (known[name] !== row[name]) return row;
  return known;
}
