import assert from 'node:assert/strict';
import { summarizeQuorum } from '../../../src/ui/quorum/quorumSummary.ts';
import { createFleetTree } from '../../../src/ui/tree/fleetTree.ts';
import { buildError, buildOfflineNode, builtAtMs, type ClusterOverrides } from '../../support/fleetBuilders.ts';
import { openNotificationFixture } from '../domain/notifications/support.ts';
import { assertIncludes, offlineHeadline } from './expectedTexts.ts';

/** Returns what the UI shows after a node with nine HA guests fails. */
async function watchLoss(sections: NonNullable<ClusterOverrides['sections']>) {
  const bench = await openNotificationFixture({ cluster: { sections } });
  const tree = createFleetTree(bench.model, bench.clock);
  await bench.advance(60_000);
  bench.texts();
  bench.change({ quorum: { votes: 4, margin: 1 } }, { nodes: [buildOfflineNode('pve4', bench.clock.now())] });
  await bench.advance(10_000);
  const reported = {
    notices: bench.texts(),
    statusBar: summarizeQuorum(bench.model, bench.clock.now()).text,
    badge: tree.badge.count,
  };
  tree.dispose();
  bench.close();
  return reported;
}

describe('a cluster whose guest list fails to load', () => {
  it('reports a node failure as quickly and in the same way as any other cluster', async () => {
    const error = buildError({ code: 'timeout', sinceMs: builtAtMs });
    const usual = await watchLoss({});
    assert.equal(usual.notices.length, 1);
    assertIncludes(usual.statusBar, offlineHeadline('pve4', 11, { age: '10s' }));
    assert.ok(usual.badge > 0);
    assert.deepEqual(await watchLoss({ resources: { state: 'failed', readAtMs: builtAtMs, error } }), usual);
  });
});
