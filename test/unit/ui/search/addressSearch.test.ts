import assert from 'node:assert/strict';
import { guestStateMessages } from '../../../../src/domain/states/guestStateMessages.ts';
import { AddressSearch, parseAddressQuery } from '../../../../src/ui/search/addressSearch.ts';
import { searchMessages } from '../../../../src/ui/search/searchMessages.ts';
import { buildFleet, buildGuest, builtAtMs } from '../../../support/fleetBuilders.ts';
import { searchFleet } from '../../../support/searchFleet.ts';
import { onlyConnection, openModel } from '../support.ts';

describe('searching by address', () => {
  it('recognizes partial IP and MAC addresses', () => {
    for (const [query, address] of [
      ['10.0.0.5', '10.0.0.5'],
      ['is:guest 10.', '10.'],
      ['fd00::1', 'fd00::1'],
      ['BC:24:11', 'bc:24:11'],
      ['!10.0.0.5', null],
      ['10', null],
      ['1.2.3.4.5', null],
      ['vm:105', null],
      ['db-01', null],
    ] as const)
      assert.equal(parseAddressQuery(query)?.address ?? null, address, query);
  });

  it('repeats the query and reports progress until all guests are scanned', async () => {
    const fleet = { ...buildFleet('prod'), guests: [buildGuest(101, { name: 'db' }), buildGuest(102)] };
    const fixture = openModel({ demo: fleet });
    let read = 1;
    const requests: unknown[] = [];
    onlyConnection(fixture).responder = (path, query) => {
      requests.push([path, query]);
      const hits = read > 1 ? [{ cluster: 'prod', vmid: 101, address: '10.0.0.5' }] : [];
      return { hits, total: hits.length, totalGuests: 1_200, loadedGuests: read };
    };
    let refreshes = 0;
    const search = new AddressSearch(fixture.model, fixture.clock, () => {
      refreshes += 1;
    });
    const find = (query: string) => {
      search.setQuery(query);
      return searchFleet(fixture.model, query, builtAtMs, search.matches).hits.map(
        ({ label, description }) => `${label} | ${description}`,
      );
    };
    assert.deepEqual(find('10.0.0.5 cluster:prod'), []);
    assert.equal(search.hint, searchMessages.searchingAddress());
    await fixture.clock.advance(300);
    assert.deepEqual(requests, [['/fleet/guests', { address: '10.0.0.5', cluster: 'prod' }]]);
    assert.equal(search.hint, searchMessages.addressProgress({ scanned: 1, total: '1,200' }));
    read = 1_200;
    await fixture.clock.advance(1_500);
    assert.deepEqual(find('10.0.0.5 cluster:prod'), [
      `db (VM 101) | 10.0.0.5 · prod · pve1 · ${guestStateMessages.running()}`,
    ]);
    assert.deepEqual([search.hint, refreshes, requests.length], [null, 2, 2]);
    await fixture.clock.advance(10_000);
    assert.equal(requests.length, 2);
    assert.deepEqual(find('db is:guest').length, 1);
    search.dispose();
  });

  it('ignores servers that do not support it', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    const search = new AddressSearch(fixture.model, fixture.clock, () => undefined);
    search.setQuery('10.0.0.5');
    await fixture.clock.advance(300);
    assert.deepEqual([search.hint, search.matches.size], [null, 0]);
    search.dispose();
  });
});
