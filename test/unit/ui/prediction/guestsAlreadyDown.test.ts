import assert from 'node:assert/strict';
import { snapshotForPrediction } from '../../../../src/domain/prediction/modelSnapshot.ts';
import { downVmids, predictFailure } from '../../../../src/domain/prediction/predictFailure.ts';
import { pageText } from '../../../../src/ui/pages/pageText.ts';
import { openPredictionPage } from '../../../../src/ui/prediction/predictionPage.ts';
import { predictionPageMessages } from '../../../../src/ui/prediction/predictionPageMessages.ts';
import { predictionPageKey } from '../../../../src/ui/prediction/scenarioKeys.ts';
import {
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildQuorum,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { showNodePage } from '../../../support/nodePageHarness.ts';
import { assertIncludes } from '../expectedTexts.ts';

const clusterId = 'cluster:demo.prod';
const unmanaged = { haManaged: 'notManaged', haState: null } as const;

describe('guests without HA on an offline node', () => {
  /** Opens the page of pve1, which runs guest 110. Then pve3 fails with the running 111 and the stopped 112. */
  async function failOtherNode() {
    const fixture = await showNodePage({
      ...buildFleet('prod', { quorum: buildQuorum({ votes: 5, expectedVotes: 5, neededVotes: 3 }) }),
      nodes: [1, 2, 3, 4, 5].map((index) => buildNode(`pve${index}`)),
      resources: [],
      guests: [
        buildGuest(110, { ...unmanaged, node: 'pve1' }),
        buildGuest(111, { ...unmanaged, node: 'pve3' }),
        buildGuest(112, { ...unmanaged, node: 'pve3', status: 'stopped' }),
      ],
    });
    fixture.connection.change({
      nodes: [buildOfflineNode('pve3', builtAtMs)],
      guests: [111, 112].map((vmid) => buildGuest(vmid, { ...unmanaged, node: 'pve3', status: 'unknown' })),
    });
    await fixture.clock.advance(300);
    return fixture;
  }

  it('stay down in the prediction for another node, unless they were stopped', async () => {
    const { model } = await failOtherNode();
    const snapshot = snapshotForPrediction(model, clusterId) ?? assert.fail();
    const prediction = predictFailure(snapshot, ['pve1'], downVmids(model, clusterId));
    assert.deepEqual(
      [prediction.failedNodes, prediction.alreadyOffline, prediction.unmanaged.map(({ vmid }) => vmid)],
      [['pve1'], ['pve3'], [110, 111]],
    );
  });

  it('are the same on the node page and the What If page', async () => {
    const { model, clock, text } = await failOtherNode();
    const run = async () => undefined;
    const key = predictionPageKey({ clusterId, nodes: ['pve1'], mode: 'failure' });
    const page = openPredictionPage(key, { model, clock, run, copy: run }) ?? assert.fail();
    for (const shown of [text(), pageText(page.build(0))]) {
      assert.deepEqual(
        [110, 111, 112].filter((vmid) => shown.includes(`guest-${vmid}`)),
        [110, 111],
      );
      assertIncludes(shown, predictionPageMessages.alreadyOffline({ nodes: 'pve3', count: 1 }));
    }
    page.dispose();
  });
});
