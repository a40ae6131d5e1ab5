import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import { activeAfter, chosenHit, sameHits } from '../../../../src/ui/search/renewedSearch.ts';
import { searchFleet } from '../../../../src/ui/search/search.ts';
import { buildFleet, buildResource, builtAtMs } from '../../../support/fleetBuilders.ts';
import { only, openModel } from '../support.ts';

describe('refreshed search results', () => {
  const open = () => openModel({ demo: buildFleet('prod') });
  const hits = (bench: ReturnType<typeof open>, query = 'is:ha') =>
    searchFleet(bench.model, query, builtAtMs).hits;

  it('compare equal until a hit changes, appears or disappears', () => {
    const bench = open();
    const before = hits(bench);
    assert.ok(before.length > 1);
    only(bench).change({ resources: [buildResource(101, { maxRestart: 7 })] });
    assert.equal(sameHits(before, hits(bench)), true);
    only(bench).change({ resources: [buildResource(101, { state: 'error' })] });
    const after = hits(bench);
    assert.equal(sameHits(before, after), false);
    only(bench).change({}, ['ha:prod/vm:101']);
    assert.equal(sameHits(after, hits(bench)), false);
  });

  it('keep the active hit when it moves or is replaced by its HA resource', () => {
    const bench = open();
    const before = hits(bench, 'is:ha guest');
    const active = before.at(-1)?.id ?? '';
    only(bench).change({
      resources: [buildResource(Number(active.split(/[/:]/).at(-1)), { state: 'error' })],
    });
    const after = hits(bench, 'is:ha guest');
    assert.deepEqual([active, after[0]?.id], ['guest:demo.prod/102', 'ha:demo.prod/vm:102']);
    assert.equal(activeAfter(before, active, after), 'ha:demo.prod/vm:102');
    assert.deepEqual(
      before.map(({ id }) => activeAfter(before, id, before)),
      before.map(({ id }) => id),
    );
  });

  it('activate the next hit, or else the previous one, when the active hit disappears', () => {
    const [a, b, c] = hits(open(), 'is:node');
    assert.ok(a && b && c);
    assert.equal(activeAfter([a, b, c], b.id, [a, c]), c.id);
    assert.equal(activeAfter([a, b, c], c.id, [a, b]), b.id);
    assert.equal(activeAfter([a, b], b.id, [c]), c.id);
    assert.equal(activeAfter([a], a.id, []), null);
    assert.equal(activeAfter([a, b], null, [b, a]), b.id);
  });

  it('accept the first hit if nothing is selected, and none if the hint is selected', () => {
    const shown = hits(open());
    assert.equal(chosenHit(undefined, shown), shown[0]);
    assert.equal(chosenHit({ hit: shown[1] }, shown), shown[1]);
    assert.equal(chosenHit({}, shown), undefined);
    assert.equal(chosenHit(undefined, []), undefined);
  });
});
