/** The syntax of search queries, which the search and the guest table share. */

export const searchKeys = ['state', 'cluster', 'node', 'is', 'tag', 'pool', 'snapshot'] as const;
export type SearchKey = (typeof searchKeys)[number];

/** One condition of a query. `key` is `null` for free text. */
export interface SearchTerm {
  readonly key: SearchKey | null;
  readonly value: string;
  readonly negated: boolean;
  /** Set for quoted text that would otherwise look like a filter. */
  readonly isQuoted?: true;
}

/**
 * Parses a query: words, "quoted phrases", `state:error`, `cluster:lab`, `node:pve2`, `tag:`, `pool:`, `snapshot:`, and
 * `is:` (see `filters.ts`), each optionally negated with `!`. Any other
 * colon is part of the word, so `vm:105` searches for that id.
 */
export function parseQuery(query: string): readonly SearchTerm[] {
  const terms: SearchTerm[] = [];
  for (const match of query.matchAll(/(!?)(?:([a-z]+):)?(?:"([^"]*)"?|(\S+))/giu)) {
    const [, negation = '', rawKey, quoted, plain] = match;
    const key = searchKeys.find((candidate) => candidate === rawKey?.toLowerCase()) ?? null;
    const text = (quoted ?? plain ?? '').toLowerCase();
    const value = key === null && rawKey !== undefined ? `${rawKey.toLowerCase()}:${text}` : text;
    if (value !== '')
      terms.push({
        key,
        value,
        negated: negation === '!',
        ...(rawKey === undefined && /[:<>=]/.test(quoted ?? '') && { isQuoted: true }),
      });
  }
  return terms;
}

/** Matches the start of an IPv4 address, or hexadecimal digits with a colon (IPv6 or MAC). */
const addressPattern = /^(?:\d{1,3}\.(?:\d{1,3}(?:\.\d{0,3}){0,2})?|[0-9a-f]{0,4}:[0-9a-f:.]*)$/;

/** Whether a term is a word that may be an IP or MAC address, or the start of one. */
export function isAddressTerm({ key, value }: SearchTerm): boolean {
  return key === null && value.length > 2 && addressPattern.test(value);
}

/** The lowercase properties that `key:value` terms are matched against. */
export interface Facets {
  /** The displayed state and Proxmox's own state values. */
  readonly states: readonly string[];
  readonly cluster: readonly string[];
  readonly node: string | null;
  readonly tags: readonly string[];
  readonly pool: string | null;
  /** The names of a guest's snapshots. Omitted if they are unknown. */
  readonly snapshots?: readonly string[] | undefined;
  readonly flags: ReadonlySet<string>;
}

/** An object that a query can test. */
export interface SearchableRecord extends Facets {
  readonly searchText: string;
}

/** Whether an object meets all conditions of a query. */
export function matchesTerms(candidate: SearchableRecord, terms: readonly SearchTerm[]): boolean {
  for (const { key, value, negated } of terms) {
    const isMatch = key === null ? candidate.searchText.includes(value) : matchesFacet(candidate, key, value);
    if (isMatch !== !negated) return false;
  }
  return true;
}

/** Whether an object matches `key:value`; `null` if that is unknown, which the negated term does not match either. */
export function matchesFacet(facets: Facets, key: SearchKey, value: string): boolean | null {
  switch (key) {
    case 'state':
      return facets.states.some((state) => state.includes(value));
    case 'cluster':
      return facets.cluster.some((name) => name.startsWith(value));
    case 'node':
      return facets.node === value;
    case 'tag':
      return facets.tags.includes(value);
    case 'pool':
      return facets.pool === value;
    case 'snapshot':
      return facets.snapshots?.includes(value) ?? null;
    case 'is':
      return facets.flags.has(value);
  }
}
