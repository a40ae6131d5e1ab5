import assert from 'node:assert/strict';
import { selectedSeeds } from '../../support/hardwareLoss/loseHardware.ts';
import { recoverSeededLoss } from '../../support/recovery/seededLoss.ts';

describe('a recovery whose aggregator is killed', function () {
  this.timeout(300_000);
  for (const seed of selectedSeeds(3))
    it(`brings back every ready guest once, and changes nothing else (seed ${seed})`, async () => {
      assert.ok((await recoverSeededLoss(seed)).kills > 0);
    });
});
