import assert from 'node:assert/strict';
import { summarizeQuorum } from '../../../src/ui/quorum/quorumSummary.ts';
import { createFleetTree } from '../../../src/ui/tree/fleetTree.ts';
import { buildError, buildLostNode, builtAtMs, type ClusterOverrides } from '../../support/fleetBuilders.ts';
import { openNotices } from '../domain/notifications/support.ts';

/** What an operator reads while a node dies with nine HA guests. */
async function watchLoss(sections: NonNullable<ClusterOverrides['sections']>) {
  const bench = await openNotices({ cluster: { sections } });
  const tree = createFleetTree(bench.model, bench.clock);
  await bench.pass(60_000);
  bench.texts();
  bench.change({ quorum: { votes: 4, margin: 1 } }, { nodes: [buildLostNode('pve4', bench.clock.now())] });
  await bench.pass(10_000);
  const reported = {
    notices: bench.texts(),
    statusBar: summarizeQuorum(bench.model, bench.clock.now()).text,
    badge: tree.badge.count,
  };
  tree.dispose();
  bench.close();
  return reported;
}

describe('a cluster whose list of guests cannot be read', () => {
  it('tells the loss of a node as soon, and in the same words, as any other', async () => {
    const error = buildError({ code: 'timeout', sinceMs: builtAtMs });
    const usual = await watchLoss({});
    assert.equal(usual.notices.length, 1);
    assert.match(usual.statusBar, /pve4 lost 1\d s · 11 guests down/);
    assert.ok(usual.badge > 0);
    assert.deepEqual(await watchLoss({ resources: { state: 'failed', readAtMs: builtAtMs, error } }), usual);
  });
});
