import { type SortKey, type Steps, sortPositions } from './sortPositions.ts';

/** Sorts long lists of rows, and caches the order. */

/** Sorts a long list, and reuses the result until a row or a key changes. Equal rows keep their order. */
export class SortedRows<Row> {
  #input: readonly Row[] = [];
  #keys: readonly SortKey[] = [];
  #isDescending = false;
  #sorted: Uint32Array = new Uint32Array();

  /** Returns the positions of the rows in sorted order. */
  *sort(rows: readonly Row[], keyOf: (row: Row) => SortKey, isDescending: boolean): Steps<Uint32Array> {
    const keys = rows.map(keyOf);
    const isUnchanged =
      rows === this.#input &&
      isDescending === this.#isDescending &&
      keys.every((key, index) => key === this.#keys[index]);
    if (isUnchanged) return this.#sorted;
    yield;
    const sorted = yield* sortPositions(keys, isDescending);
    this.#input = rows;
    this.#keys = keys;
    this.#isDescending = isDescending;
    this.#sorted = sorted;
    return sorted;
  }
}

/** Returns a key that sorts "pve2" before "pve10" and ignores case and accents. A collator is too slow for long lists. */
export function naturalKey(text: string): string {
  const plain = /^[ -~]*$/.test(text) ? text : text.normalize('NFKD').replace(/\p{M}/gu, '');
  // A number is prefixed with its length, which keeps the key shorter than padding would.
  return plain
    .toLowerCase()
    .replace(/0*(\d+)/g, (_match, digits: string) =>
      digits.length < 9 ? `${digits.length}${digits}` : `9${digits.padStart(20, '0')}`,
    );
}
