import assert from 'node:assert/strict';
import { ClusterLoop, type RoundOutcome } from '../../../../../src/aggregator/collect/rounds/clusterLoop.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';

/** Returns the intervals between ten minutes of rounds with the same outcome. */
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
  loop.setEnabled(true);
  await clock.advance(600_000);
  loop.dispose();
  return begunMs.slice(1).map((atMs, index) => atMs - Number(begunMs[index]));
}

describe('polling a failing cluster', () => {
  it('retries at least every ten seconds', async () => {
    assert.equal(Math.max(...(await pausesOf('failed', 1))), 10_000);
  });

  it('never polls more often than a healthy cluster', async () => {
    assert.equal(Math.min(...(await pausesOf('failed', 0, 30_000))), 30_000);
  });

  it('backs off after the first rejected credential', async () => {
    assert.equal(Math.min(...(await pausesOf('refused', 0))), 30_000);
  });
});
