import {
  type Facets,
  matchesFacet,
  type SearchKey,
  type SearchTerm,
} from '../../domain/queries/searchTerms.ts';
import type { GuestRow } from './guestRow.ts';

/** Matches the rows of the guest table against the user's filter. */

/**
 * The searchable properties of one cluster's rows, stored by column. Visiting 100,000 row objects, which are scattered
 * in memory, would be too slow to do on every keystroke.
 */
export class ClusterColumns {
  readonly rows: readonly GuestRow[];
  /** The number of rows that have each value of `is:`. */
  readonly flagCounts = new Map<string, number>();
  /** The search texts of all rows, and where each of them ends. */
  readonly #text: string;
  readonly #textEnds: Uint32Array;
  /** The distinct facet objects and, for each row, an index into them. */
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
    this.#countFlags();
  }

  /** Clears the entry of each row that does not meet the condition. */
  exclude({ key, value, negated }: SearchTerm, matches: Uint8Array): void {
    if (key === null) this.#excludeByText(value, negated, matches);
    else this.#excludeByFacet(key, value, negated, matches);
  }

  #countFlags(): void {
    const rowCounts = new Uint32Array(this.#facets.length);
    for (const index of this.#facetIndexes) rowCounts[index] = (rowCounts[index] ?? 0) + 1;
    this.#facets.forEach(({ flags }, index) => {
      for (const flag of flags) addCount(this.flagCounts, flag, rowCounts[index] ?? 0);
    });
  }

  #excludeByFacet(key: SearchKey, value: string, negated: boolean, matches: Uint8Array): void {
    const isExcluded = this.#facets.map((facets) => matchesFacet(facets, key, value) !== !negated);
    const indexes = this.#facetIndexes;
    if (!isExcluded.includes(false)) matches.fill(0);
    else if (isExcluded.includes(true))
      for (let row = 0; row < indexes.length; row += 1) if (isExcluded[indexes[row] ?? 0]) matches[row] = 0;
  }

  #excludeByText(value: string, negated: boolean, matches: Uint8Array): void {
    const ends = this.#textEnds;
    let foundAt = this.#text.indexOf(value);
    if (foundAt === -1) {
      if (!negated) matches.fill(0);
      return;
    }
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

const maxRecentMatches = 16;

/** Filters the rows of several clusters. It does not reflect changes made after their columns were built. */
export class GuestFilter {
  /** All rows, by cluster and VMID. */
  readonly rows: readonly GuestRow[];
  /** The number of rows that have each value of `is:`. */
  readonly flagCounts = new Map<string, number>();
  readonly #clusters: readonly ClusterColumns[];
  /** An LRU cache of matches by query. A keystroke usually changes only the last term, so the rest can be reused. */
  readonly #recentMatches = new Map<string, Uint8Array>();

  constructor(clusters: readonly ClusterColumns[]) {
    this.#clusters = clusters;
    this.rows = ([] as GuestRow[]).concat(...clusters.map(({ rows }) => rows));
    for (const { flagCounts } of clusters)
      for (const [flag, count] of flagCounts) addCount(this.flagCounts, flag, count);
  }

  /** Returns the rows that meet all conditions. `order` holds their positions in {@link rows}, in display order. */
  select(terms: readonly SearchTerm[], order: Uint32Array | null): readonly GuestRow[] {
    const { rows } = this;
    const matches = this.#match(terms);
    const count = countOnes(matches);
    if (count === rows.length && order === null) return rows;
    const selected = new Array<GuestRow>(count);
    for (let index = 0, next = 0; next < selected.length; index += 1) {
      const position = order === null ? index : (order[index] ?? 0);
      if (matches[position] === 1) selected[next++] = rows[position] as GuestRow;
    }
    return selected;
  }

  count(terms: readonly SearchTerm[]): number {
    return countOnes(this.#match(terms));
  }

  /** Returns 1 for each row that meets all conditions, and 0 for the others. Callers must not change the result. */
  #match(terms: readonly SearchTerm[]): Uint8Array {
    const key = JSON.stringify(terms);
    const matches = this.#recentMatches.get(key) ?? this.#narrow(terms);
    this.#recentMatches.delete(key);
    this.#recentMatches.set(key, matches);
    const [oldest = ''] = this.#recentMatches.keys();
    if (this.#recentMatches.size > maxRecentMatches) this.#recentMatches.delete(oldest);
    return matches;
  }

  #narrow(terms: readonly SearchTerm[]): Uint8Array {
    const last = terms.at(-1);
    if (last === undefined) return new Uint8Array(this.rows.length).fill(1);
    const matches = this.#match(terms.slice(0, -1)).slice();
    let start = 0;
    for (const cluster of this.#clusters) {
      const clusterMatches = matches.subarray(start, start + cluster.rows.length);
      if (clusterMatches.includes(1)) cluster.exclude(last, clusterMatches);
      start += cluster.rows.length;
    }
    return matches;
  }
}

function addCount(counts: Map<string, number>, key: string, count: number): void {
  counts.set(key, (counts.get(key) ?? 0) + count);
}

function countOnes(bits: Uint8Array): number {
  let count = 0;
  for (let index = 0; index < bits.length; index += 1) count += bits[index] ?? 0;
  return count;
}
