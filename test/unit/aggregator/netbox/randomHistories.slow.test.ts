import assert from 'node:assert/strict';
import { createRandom } from '../../../../src/simulator/world/random.ts';
import { inProcessNetBox } from '../../../support/netbox/inProcessNetBox.ts';
import { type NetBoxUnderTest, realNetBox, useRealNetBox } from '../../../support/netbox/netboxUnderTest.ts';
import { RandomHistory } from '../../../support/netbox/randomHistory.ts';
import { sampleOf } from '../../../support/testRun.ts';

const real = realNetBox();
const targets: [string, number, () => NetBoxUnderTest][] = [['the stand-in', 200, inProcessNetBox]];
if (real !== null) targets.push(['a real NetBox', 10, () => useRealNetBox(real)]);

for (const [target, count, open] of targets)
  describe(`random histories of manual edits, Proxmox changes and syncs on ${target}`, () => {
    const seeds = sampleOf(
      Array.from({ length: count }, (_, index) => index + 1),
      4,
    );
    it(`lose no manual value, create no duplicate and need no second run (${seeds.length} seeds)`, async function () {
      this.timeout(count === 10 ? 3_600_000 : 600_000);
      const totals = { syncs: 0, manualValues: 0, possibleMatches: 0, deletions: 0 };
      for (const seed of seeds) {
        const netbox = open();
        await netbox.empty();
        const history = new RandomHistory(netbox, createRandom(seed).next);
        await history.run(2).catch((error: Error) => {
          throw new Error(`seed ${seed}: ${error.message}\n${history.log.join('\n')}`);
        });
        for (const name of Object.keys(totals) as (keyof typeof totals)[])
          totals[name] += history.counts[name];
      }
      assert.ok(
        Object.values(totals).every((total) => total > 0),
        JSON.stringify(totals),
      );
    });
  });
