import assert from 'node:assert/strict';
import { type Facets, matchesTerms, parseQuery } from '../../../../src/domain/queries/searchTerms.ts';
import { createRandom } from '../../../../src/simulator/world/random.ts';
import { ClusterColumns, GuestFilter } from '../../../../src/ui/guestTable/guestFilter.ts';
import type { GuestRow } from '../../../../src/ui/guestTable/guestRow.ts';

/** Short words from a tiny alphabet, so that matches across the border of two rows are frequent. */
const words = ['', 'a', 'b', 'ab', 'ba', 'aab', 'bb', 'äb'];
const keys = ['', '', '', 'tag:', 'node:', 'is:', 'state:', 'pool:', 'cluster:'];

describe('the filter of the guest table', () => {
  it('selects and counts the same rows as testing each of them', () => {
    for (let seed = 1; seed <= 300; seed += 1) {
      const random = createRandom(seed);
      const word = (): string => random.pick(words);
      const listOf = <Item>(create: () => Item): Item[] =>
        Array.from({ length: random.pick([0, 1, 2, 3, 6]) }, create);
      const createFacets = (): Facets => ({
        states: listOf(word),
        cluster: listOf(word),
        tags: listOf(word),
        node: word(),
        pool: word(),
        flags: new Set(listOf(word)),
      });
      const facets = [createFacets(), createFacets(), createFacets()];
      const clusters = listOf(() =>
        listOf(() => ({ searchText: word() + word(), facets: random.pick(facets) }) as GuestRow),
      );
      const rows = clusters.flat();
      const query = listOf(() => random.pick(['', '', '!']) + random.pick(keys) + word()).slice(0, 3);
      const terms = parseQuery(query.join(' '));
      const expected = rows.filter((row) =>
        matchesTerms({ ...row.facets, searchText: row.searchText }, terms),
      );
      const filter = new GuestFilter(clusters.map((own) => new ClusterColumns(own)));
      const positions = (selected: readonly GuestRow[]): number[] => selected.map((row) => rows.indexOf(row));
      const reversed = Uint32Array.from(rows.keys()).reverse();
      assert.deepEqual(
        [
          positions(filter.select(terms, null)),
          positions(filter.select(terms, reversed)),
          filter.count(terms),
          filter.flagCounts.get('a') ?? 0,
        ],
        [
          positions(expected),
          positions(expected).reverse(),
          expected.length,
          rows.filter((row) => row.facets.flags.has('a')).length,
        ],
        `seed ${seed}`,
      );
    }
  });
});
