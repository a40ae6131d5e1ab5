import { type Facets, matchesFacet, type SearchTerm } from '../search/searchTerms.ts';
import type { GuestRow } from './guestRow.ts';

/**
 * The searchable properties of one cluster's rows, stored by column. Visiting 100,000 row objects would take longer than
 * a keystroke may, because they are scattered in memory.
 */
export class ClusterColumns {
  readonly rows: readonly GuestRow[];
  /** The search texts of all rows, and where each of them ends. */
  readonly #text: string;
  readonly #textEnds: Uint32Array;
  /** The distinct facets, and the index of each row's. */
  readonly #facets: readonly Facets[];
  readonly #facetIndexes: Uint32Array;

  constructor(rows: readonly GuestRow[]) {
    const indexes = new Map<Facets, number>();
    let end = 0;
    this.rows = rows;
    this.#text = rows.map(({ searchText }) => searchText).join('');
    this.#textEnds = new Uint32Array(rows.length);
    this.#facetIndexes = new Uint32Array(rows.length);
    rows.forEach(({ searchText, facets }, position) => {
      const index = indexes.get(facets) ?? indexes.size;
      indexes.set(facets, index);
      end += searchText.length;
      this.#textEnds[position] = end;
      this.#facetIndexes[position] = index;
    });
    this.#facets = [...indexes.keys()];
  }

  /** Sets each row's entry to 1 if it meets all conditions, and otherwise to 0. */
  match(terms: readonly SearchTerm[], matches: Uint8Array): void {
    const isMatch = this.#facets.map((facets) =>
      terms.every(({ key, value, negated }) => key === null || matchesFacet(facets, key, value) !== negated),
    );
    const indexes = this.#facetIndexes;
    for (let row = 0; row < indexes.length; row += 1) matches[row] = isMatch[indexes[row] ?? 0] ? 1 : 0;
    for (const term of terms) if (term.key === null) this.#matchText(term, matches);
  }

  /** Adds the number of rows that have each value of `is:`. */
  countFlags(counts: Map<string, number>): void {
    const rowCounts = new Uint32Array(this.#facets.length);
    for (const index of this.#facetIndexes) rowCounts[index] = (rowCounts[index] ?? 0) + 1;
    this.#facets.forEach(({ flags }, index) => {
      for (const flag of flags) counts.set(flag, (counts.get(flag) ?? 0) + (rowCounts[index] ?? 0));
    });
  }

  #matchText({ value, negated }: SearchTerm, matches: Uint8Array): void {
    const ends = this.#textEnds;
    let foundAt = this.#text.indexOf(value);
    for (let row = 0, start = 0; row < ends.length; row += 1) {
      const end = ends[row] ?? 0;
      if (matches[row] === 1) {
        if (foundAt !== -1 && foundAt < start) foundAt = this.#text.indexOf(value, start);
        if ((foundAt !== -1 && foundAt + value.length <= end) === negated) matches[row] = 0;
      }
      start = end;
    }
  }
}

/** Filters the rows of several clusters, as they were when their columns were built. */
export class GuestFilter {
  /** All rows, by cluster and VMID. */
  readonly rows: readonly GuestRow[];
  readonly #clusters: readonly ClusterColumns[];

  constructor(clusters: readonly ClusterColumns[]) {
    this.#clusters = clusters;
    this.rows = ([] as GuestRow[]).concat(...clusters.map(({ rows }) => rows));
  }

  /** Returns the rows that meet all conditions. `order` holds their positions in {@link rows}, in display order. */
  select(terms: readonly SearchTerm[], order: Uint32Array | null): readonly GuestRow[] {
    const { rows } = this;
    if (terms.length === 0 && order === null) return rows;
    const matches = this.#match(terms);
    const selected = new Array<GuestRow>(countOnes(matches));
    for (let index = 0, next = 0; next < selected.length; index += 1) {
      const position = order === null ? index : (order[index] ?? 0);
      if (matches[position] === 1) selected[next++] = rows[position] as GuestRow;
    }
    return selected;
  }

  count(terms: readonly SearchTerm[]): number {
    return countOnes(this.#match(terms));
  }

  /** Counts the rows for each value of `is:`. */
  countFlags(): ReadonlyMap<string, number> {
    const counts = new Map<string, number>();
    for (const cluster of this.#clusters) cluster.countFlags(counts);
    return counts;
  }

  #match(terms: readonly SearchTerm[]): Uint8Array {
    const matches = new Uint8Array(this.rows.length);
    let start = 0;
    for (const cluster of this.#clusters) {
      cluster.match(terms, matches.subarray(start));
      start += cluster.rows.length;
    }
    return matches;
  }
}

function countOnes(bits: Uint8Array): number {
  let count = 0;
  for (let index = 0; index < bits.length; index += 1) count += bits[index] ?? 0;
  return count;
}
