import assert from 'node:assert/strict';
import type { Section } from '../../../../src/contract/model/cluster.ts';
import { pageBanners } from '../../../../src/ui/banners/pageBanners.ts';
import { summarizeQuorum } from '../../../../src/ui/quorum/quorumSummary.ts';
import { buildError, buildFleet, builtAtMs, type ClusterOverrides } from '../../../support/fleetBuilders.ts';
import { only, openModel } from '../../ui/support.ts';

/** Three minutes after the cluster was last read whole: one list hangs, the rest is read every 5 s. */
const nowMs = builtAtMs + 180_000;
const current: Partial<Section> = { readAtMs: nowMs - 3_000 };
const old: Partial<Section> = { state: 'failed', readAtMs: builtAtMs, error: buildError() };
const oneListFails: ClusterOverrides['freshness'] = { consecutiveFailures: 20, error: buildError() };
const lost = { state: 'notQuorate', votes: 1, margin: -1 } as const;

function read(over: ClusterOverrides) {
  const { clock, model, connections } = openModel({ server: buildFleet('prod', over) });
  clock.sleep(180_000);
  const [entry] = model.clusters();
  assert.ok(entry !== undefined && connections.server !== undefined);
  return {
    bar: summarizeQuorum(model, nowMs),
    context: model.context(entry.id, nowMs),
    banners: pageBanners(model, model.clusters(), nowMs).map(({ what }) => what),
  };
}

describe('the age of quorum', () => {
  it('is that of the part that told it: loss outranks another list that fails', () => {
    const { bar, context, banners } = read({
      freshness: oneListFails,
      quorum: lost,
      sections: { status: current, haStatus: current, resources: old },
    });
    assert.equal(bar.text, '$(error) prod: no quorum 1/3 · 3 guests at risk: guest-101, guest-102, …');
    assert.equal(bar.background, 'error');
    assert.equal(context?.lastKnown, 'noQuorum');
    assert.equal(context?.quorum.label, 'no quorum 1/3');
    assert.ok(banners.includes('prod: no quorum 1/3 · 3 guests at risk'), banners.join());
  });

  it('lets a split view outrank another list that fails, and still calls the rows old', () => {
    const { bar, context, banners } = read({
      freshness: oneListFails,
      quorum: { state: 'split' },
      sections: { status: current, haStatus: current, resources: old },
    });
    assert.equal(bar.text, '$(error) prod: network split');
    assert.equal(context?.lastKnown, 'stale');
    assert.ok(banners.includes('prod: network split'), banners.join());
  });

  it('tells loss of a cluster that never answered whole, and of one that refuses another list', () => {
    for (const freshness of [
      { lastSuccessMs: null, consecutiveFailures: 1, error: buildError() },
      { consecutiveFailures: 1, error: buildError({ code: 'forbidden' }) },
    ]) {
      const { bar } = read({
        freshness,
        quorum: lost,
        sections: { status: current, haStatus: { ...old, readAtMs: null }, resources: old },
      });
      assert.match(bar.text, /^\$\(error\) prod: no quorum 1\/3/);
    }
  });

  it('does not keep loss alive that was told long ago', () => {
    const { bar } = read({
      freshness: oneListFails,
      quorum: lost,
      sections: { status: old, haStatus: old },
    });
    assert.match(bar.text, /prod: no answer 3 min · state of 3 guests unknown$/);
  });

  it('never makes quorum good again: rows of a failing list stay a memory', () => {
    const { bar, context } = read({
      freshness: oneListFails,
      sections: { status: current, haStatus: current, resources: old },
    });
    assert.match(bar.text, /prod: no answer 3 min · state of 3 guests unknown$/);
    assert.equal(context?.lastKnown, 'stale');
  });

  it('calls quorate old when the part that told it is, though the rest was just read', () => {
    const { bar, context } = read({
      freshness: { lastSuccessMs: nowMs - 3_000 },
      sections: { status: old, haStatus: current },
    });
    assert.equal(context?.lastKnown, 'stale');
    assert.equal(context?.quorum.tone, 'unknown');
    assert.doesNotMatch(bar.text, /pass|can lose/);
  });

  it('stands above a server that refuses to be read from now on', () => {
    const { clock, model, connections } = openModel({
      server: buildFleet('prod', { quorum: lost, sections: { status: current } }),
    });
    clock.sleep(180_000);
    only({ clock, model, connections }).setState({
      kind: 'halted',
      error: buildError({ code: 'unauthorized' }),
    });
    assert.match(summarizeQuorum(model, nowMs).text, /^\$\(error\) prod: no quorum/);
  });
});
