import type { PveRows } from './values.ts';

/**
 * Gives the row to go on with: the one known before when the new one says nothing else. Long lists have one of their own, as
 * fields that are named are compared several times as fast.
 */
type KeepRow<T> = (row: T, known: T | undefined) => T;

/**
 * Rows of an answer with those of the answer before in the place of equal ones, in the order of before, because Proxmox sends
 * many lists in another order each time; what is new comes last. The list of before itself when nothing changed. Whoever makes
 * something of rows sees by identity which of them are worth the work. Rows are flat, and those of one list have the same fields.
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
  const kept = new Array<T | undefined>(old.length).fill(undefined);
  const added: T[] = [];
  let found = 0;
  // Where a row is where it was nothing has to be looked up.
  let places: ReadonlyMap<unknown, number> | null = null;
  let changed = before.dropped !== now.dropped || old.length !== now.rows.length;
  // Not by entries, of which each would be an object.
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
    // A key that is there twice has one place only.
    if (place === undefined || kept[place] !== undefined) added.push(next);
    else {
      kept[place] = next;
      found += 1;
    }
    changed ||= next !== known;
  }
  if (!changed && added.length === 0) return before;
  const isAsBefore = found === old.length && added.length === 0;
  const rows = isAsBefore ? (kept as T[]) : [...kept.filter((row) => row !== undefined), ...added];
  if (places !== null && isAsBefore) placesOf.set(rows, places);
  return { rows, dropped: now.dropped };
}

/** Places of rows by their keys: in a cluster at rest they are the same from one answer to the next. */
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
