import assert from 'node:assert/strict';
import { type SearchResult, searchIncrementally } from '../../../../src/ui/search/search.ts';
import { SearchRunner } from '../../../../src/ui/search/searchRunner.ts';
import { builtAtMs, joinFleets } from '../../../support/fleetBuilders.ts';
import { buildGuestFleet } from '../../../support/guestFleet.ts';
import { openModel } from '../support.ts';

describe('a search of a large fleet', () => {
  it('continues in later turns, and reports only the result of the last query', async () => {
    const fleet = joinFleets(...['a', 'b', 'c'].map((key) => buildGuestFleet(key, 1_700)));
    const { model, clock } = openModel({ c: fleet });
    const runner = new SearchRunner(clock);
    const totals: number[] = [];
    const start = (query: string): void =>
      runner.start(searchIncrementally(model, query, builtAtMs), ({ total }: SearchResult) =>
        totals.push(total),
      );
    start('is:guest');
    start('is:stopped');
    assert.equal(runner.isRunning, true);
    await clock.advance(0);
    assert.deepEqual(totals, [510]);
    start('is:running');
    runner.finish();
    assert.deepEqual([totals, runner.isRunning], [[510, 4_590], false]);
  });
});
