import assert from 'node:assert/strict';
import { breakCluster, describeAnswers } from '../../support/clusterFailure/breakCluster.ts';
import { selectedSeeds } from '../../support/hardwareLoss/loseHardware.ts';

describe('a cluster with failures of power, networks or daemons', () => {
  for (const seed of selectedSeeds(15))
    it(`gets no wrong state, count or advice with seed ${seed}`, async () => {
      assert.equal(describeAnswers(await breakCluster(seed)), '');
    });

  it('gets the time of a replica that was synced just before the failure', async () => {
    const result = await breakCluster(219);
    assert.equal(describeAnswers(result), '');
    assert.ok(result.answers.some(({ topic, verdict }) => topic === 'replica' && verdict === 'right'));
  });

  it('does not ask for power on a node that has restarted without quorum', async () => {
    assert.equal(describeAnswers(await breakCluster(238)), '');
  });
});
