import assert from 'node:assert/strict';
import { BackgroundBudget } from '../../../../src/aggregator/collect/polling/backgroundBudget.ts';
import { CpuMeter } from '../../../../src/aggregator/collect/polling/cpuMeter.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

/** Shares of a core. That of the background reads applies at their full rate. */
interface Load {
  readonly rounds: number;
  readonly background: number;
}

/** Returns the slowdown after two minutes under each load. */
async function slowdowns(guestCount: number, ...loads: Load[]): Promise<number[]> {
  const clock = new FakeClock();
  let usedMs = 0;
  const use = (share: number): void => {
    usedMs += share * 5_000;
  };
  const meter = new CpuMeter(() => usedMs);
  const budget = new BackgroundBudget({ clock, meter, guestCount: () => guestCount });
  const results: number[] = [];
  for (const { rounds, background } of loads) {
    for (let sample = 0; sample < 24; sample++) {
      await clock.advance(5_000);
      meter.round(() => use(rounds));
      meter.background(() => use(background / budget.slowdown));
      budget.update();
    }
    results.push(Number(budget.slowdown.toFixed(1)));
  }
  return results;
}

describe('the budget of background reads', () => {
  it('slows them down to their share, and recovers', async () => {
    const busy = { rounds: 0.02, background: 0.15 };
    assert.deepEqual(await slowdowns(10_000, busy, { ...busy, background: 0.01 }), [3, 1]);
  });

  it('is not used up by the rounds', async () => {
    assert.deepEqual(await slowdowns(10_000, { rounds: 0.5, background: 0.04 }), [1]);
  });

  it('grows with the fleet', async () => {
    assert.deepEqual(await slowdowns(100_000, { rounds: 0.1, background: 0.2 }), [2]);
  });

  it('never stops them', async () => {
    assert.deepEqual(await slowdowns(10_000, { rounds: 0, background: 1 }), [4]);
  });

  it('does not delay a small site', async () => {
    assert.deepEqual(await slowdowns(100, { rounds: 0, background: 1 }), [1]);
  });
});
