import type { PveRows, RawRow } from './values.ts';

/** Types and helpers for representing the rows of long Proxmox lists as arrays of field values. */

/** The values of a row's needed fields, in field order. A missing field is `undefined`. */
export type RowValues = readonly unknown[];

/** Maps each field name to its index in {@link RowValues}. */
export function fieldIndexes<Name extends string>(
  fields: Readonly<Record<Name, true>>,
): Readonly<Record<Name, number>> {
  const names = Object.keys(fields) as Name[];
  return Object.fromEntries(names.map((name, position) => [name, position])) as Record<Name, number>;
}

/** Converts a row from `JSON.parse` to {@link RowValues}. */
export function valuesOf(row: RawRow, names: readonly string[]): RowValues {
  return names.map((name) => row[name]);
}

/** Collects the rows of a response one at a time. The caller may reuse the same array for every row. */
export interface RowCollector<Result> {
  add(row: RowValues): void;
  readonly result: Result;
}

/** Collects rows of one type. A row without an ID is dropped and counted. */
export class RowList<T> implements RowCollector<PveRows<T>> {
  readonly #read: (row: RowValues) => T | null;
  readonly #rows: T[] = [];
  #dropped = 0;

  /** @param read returns `null` for a row without an ID. */
  constructor(read: (row: RowValues) => T | null) {
    this.#read = read;
  }

  add(row: RowValues): void {
    const parsed = this.#read(row);
    if (parsed === null) this.#dropped += 1;
    else this.#rows.push(parsed);
  }

  get result(): PveRows<T> {
    return { rows: this.#rows, dropped: this.#dropped };
  }
}
