import assert from 'node:assert/strict';
import {
  describeFailures,
  loseHardware,
  type SiteResult,
  selectedSeeds,
} from '../../support/hardwareLoss/loseHardware.ts';

describe('a site that loses its hardware', () => {
  const seeds = selectedSeeds(30);
  const results: SiteResult[] = [];

  for (const seed of seeds)
    it(`gets no wrong answer, and the right notifications, with seed ${seed}`, async () => {
      const result = await loseHardware(seed);
      results.push(result);
      const failures = describeFailures(result);
      assert.ok(failures === '', failures);
    });

  it('gets a definite answer for at least 90% of the affected guests', function () {
    // The share says nothing about a few replayed sites.
    if (results.length < 30) this.skip();
    const answers = results.flatMap((result) => result.answers);
    const unknownCount = answers.filter(({ verdict }) => verdict === 'unknown').length;
    assert.ok(unknownCount / answers.length <= 0.1, `${unknownCount} of ${answers.length} are unknown`);
  });
});
