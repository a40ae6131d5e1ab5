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

  for (const [seed, situation] of [
    [203, 'a drive that was never listed'],
    [268, 'an incomplete replica and an unread backup'],
    [301, 'a copy whose original was pruned'],
    [385, 'a push to a server that is not monitored'],
    [410, 'a guest that is named like its hosted server'],
  ] as const)
    it(`gets no wrong answer with ${situation}`, async () => {
      assert.equal(describeFailures(await loseHardware(seed)), '');
    });

  it('gets a definite answer for at least 90% of the affected guests', function () {
    // The share says nothing about a few replayed sites.
    if (results.length < 30) this.skip();
    const answers = results.flatMap((result) => result.answers);
    const unknownCount = answers.filter(({ verdict }) => verdict === 'unknown').length;
    assert.ok(unknownCount / answers.length <= 0.1, `${unknownCount} of ${answers.length} are unknown`);
  });
});
