import assert from 'node:assert/strict';
import { ClusterLoop, type RoundOutcome } from '../../../../src/aggregator/collect/clusterLoop.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

/** Pauses between the rounds of ten minutes that all end alike, milliseconds. */
async function pausesOf(outcome: RoundOutcome, random: number, intervalMs = 2_000): Promise<number[]> {
  const clock = new FakeClock();
  const begunMs: number[] = [];
  const loop = new ClusterLoop({
    clock,
    random: () => random,
    delayMs: 0,
    intervalMs: () => intervalMs,
    round: async () => {
      begunMs.push(clock.monotonicMs());
      return outcome;
    },
  });
  loop.setOn(true);
  await clock.advance(600_000);
  loop.dispose();
  return begunMs.slice(1).map((atMs, index) => atMs - Number(begunMs[index]));
}

describe('the rounds of a cluster that fails', () => {
  it('find its return within ten seconds, however long it was away', async () => {
    assert.equal(Math.max(...(await pausesOf('failed', 1))), 10_000);
  });

  it('are never more frequent than those of a good one', async () => {
    assert.equal(Math.min(...(await pausesOf('failed', 0, 30_000))), 30_000);
  });

  it('are rare from the first refusal of the credential on', async () => {
    assert.equal(Math.min(...(await pausesOf('refused', 0))), 30_000);
  });
});
