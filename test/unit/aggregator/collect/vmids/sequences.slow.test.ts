import assert from 'node:assert/strict';
import { rotation } from '../../../../support/testRun.ts';
import { newTally, walk } from '../../../../support/vmidSequences/walk.ts';
import { variants } from '../../../../support/vmidSequences/world.ts';

describe('every sequence of events under one VMID', function () {
  this.timeout(300_000);
  const length = rotation === null ? 5 : 4;
  for (const variant of variants) {
    it(`neither counts nor frees another guest's backup in ${length} events for ${JSON.stringify(variant)}`, async () => {
      const tally = newTally();
      await walk(variant, length, tally);
      if (process.env.PROXBOX_TEST_VERBOSE) console.table(tally.counts);
      assert.deepEqual(tally.examples.wrong, []);
      // A model that doubts everything would pass the first check too.
      for (const [mode, counts] of Object.entries(tally.counts)) {
        const total = Object.values(counts).reduce((sum, count) => sum + count);
        assert.ok(counts.right > 0.96 * total, `${mode}: ${JSON.stringify(counts)}`);
      }
      assert.ok(tally.counts.watches.undecidable < 10, JSON.stringify(tally.counts.watches));
    });
  }
});
