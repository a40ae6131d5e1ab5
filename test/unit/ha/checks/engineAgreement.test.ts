import assert from 'node:assert/strict';
import { checkMessages } from '../../../../src/ha/checks/checkMessages.ts';
import type { Finding } from '../../../../src/ha/checks/finding.ts';
import { runChecks } from '../../../../src/ha/checks/runChecks.ts';
import type { ClusterSnapshot } from '../../../../src/ha/prediction/clusterSnapshot.ts';
import { builtAtMs } from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { randomCluster } from '../randomClusters.ts';

const placementCodes = new Set([
  'outside-strict-nodes',
  'negative-affinity-violated',
  'positive-affinity-violated',
  'not-on-best-node',
]);

/** Returns the placement warnings of a cluster. */
function misplaced(snapshot: ClusterSnapshot): Finding[] {
  const found = runChecks({
    snapshot,
    staleReason: null,
    nowMs: builtAtMs,
    stableSinceMs: 0,
    disarmedLimitMs: 1,
  });
  return found.filter(({ code, severity }) => placementCodes.has(code) && severity === 'warning');
}

/** Returns whether another rule prevents HA from fixing the finding. */
const isBlocked = ({ explanation }: Finding): boolean =>
  messagePattern(checkMessages.affinityBlocked).test(explanation) ||
  messagePattern(checkMessages.allowedNodesBlocked).test(explanation);

describe('HA checks compared with the engine', () => {
  it('report no fixable placement problem after the engine has run, in 120 clusters', () => {
    let before = 0;
    for (let seed = 1; seed <= 120; seed += 1) {
      const { nodes, initialNodes, play, snapshot } = randomCluster(seed, { priorities: true });
      before += misplaced(snapshot(initialNodes)).length;
      const end = play([nodes.map((name) => `power ${name} on`), [], []]);
      const left = misplaced(snapshot(end)).filter((finding) => !isBlocked(finding));
      assert.deepEqual(
        left.map(({ title, explanation }) => `${title}. ${explanation}`),
        [],
        `cluster ${seed}`,
      );
    }
    assert.ok(before > 60, `only ${before} findings before HA worked`);
  });
});
