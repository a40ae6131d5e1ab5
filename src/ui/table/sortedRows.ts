/** Sorts long lists of rows, and caches the order. */

/** A value to sort by. `null` is unknown or not applicable, and comes last in both directions. */
export type SortKey = string | number | null;

/** Sorts a long list, and reuses the result until a row or a key changes. Equal rows keep their order. */
export class SortedRows<Row> {
  #input: readonly Row[] = [];
  #keys: readonly SortKey[] = [];
  #isDescending = false;
  #sorted = new Uint32Array();

  /** Returns the positions of the rows in sorted order. */
  sort(rows: readonly Row[], keyOf: (row: Row) => SortKey, isDescending: boolean): Uint32Array {
    const keys = rows.map(keyOf);
    const isUnchanged =
      rows === this.#input &&
      isDescending === this.#isDescending &&
      keys.every((key, index) => key === this.#keys[index]);
    if (isUnchanged) return this.#sorted;
    // Most columns have few distinct values, and only those need to be compared.
    const groups = new Map<SortKey, number[]>();
    keys.forEach((key, position) => {
      const group = groups.get(key);
      if (group === undefined) groups.set(key, [position]);
      else group.push(position);
    });
    const direction = isDescending ? -1 : 1;
    const order = [...groups.keys()]
      .filter((key) => key !== null)
      .sort((a, b) => (a < b ? -direction : direction));
    const sorted = new Uint32Array(rows.length);
    let next = 0;
    for (const key of [...order, null])
      for (const position of groups.get(key) ?? []) sorted[next++] = position;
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
  return plain.toLowerCase().replace(/\d+/g, (digits) => digits.padStart(10, '0'));
}
