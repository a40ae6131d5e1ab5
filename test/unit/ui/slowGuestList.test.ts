import assert from 'node:assert/strict';
import { summarizeQuorum } from '../../../src/ui/quorum/quorumSummary.ts';
import { statusBarMessages } from '../../../src/ui/quorum/statusBarMessages.ts';
import { createFleetTree } from '../../../src/ui/tree/fleetTree.ts';
import {
  buildError,
  buildOfflineNode,
  builtAtMs,
  type ClusterOverrides,
} from '../../support/fleetBuilders.ts';
import { downPart, offlinePart } from '../../support/statusTexts.ts';
import { openNotificationFixture } from '../domain/notifications/support.ts';
import { assertIncludes } from './expectedTexts.ts';

/** Returns what the UI shows after a node with nine HA guests fails. */
async function watchLoss(sections: NonNullable<ClusterOverrides['sections']>) {
  const fixture = await openNotificationFixture({ cluster: { sections } });
  const tree = createFleetTree(fixture.model, fixture.clock);
  await fixture.advance(60_000);
  fixture.texts();
  fixture.change(
    { quorum: { votes: 4, margin: 1 } },
    { nodes: [buildOfflineNode('pve4', fixture.clock.now())] },
  );
  await fixture.advance(10_000);
  const reported = {
    notices: fixture.texts(),
    statusBar: summarizeQuorum(fixture.model, fixture.clock.now()).text,
    badge: tree.badge.count,
  };
  tree.dispose();
  fixture.close();
  return reported;
}

describe('a cluster whose guest list fails to load', () => {
  it('reports a node failure as quickly and in the same way as any other cluster', async () => {
    const error = buildError({ code: 'timeout', sinceMs: builtAtMs });
    const usual = await watchLoss({});
    assert.equal(usual.notices.length, 1);
    assertIncludes(usual.statusBar, `${offlinePart('pve4')} · ${downPart(11)}`);
    assert.ok(usual.badge > 0);
    const failing = await watchLoss({ resources: { state: 'failed', readAtMs: builtAtMs, error } });
    assert.deepEqual(failing.notices, usual.notices);
    assertIncludes(
      failing.statusBar,
      `${offlinePart('pve4')} · ${statusBarMessages.minimumDown({ count: 11 })}`,
    );
    assert.equal(failing.badge, usual.badge + 1, 'the guest list has an alarm of its own');
  });
});
