import assert from 'node:assert/strict';
import { SyncThrottle } from '../../../../src/aggregator/netbox/syncThrottle.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

describe('the throttle for triggered NetBox syncs', () => {
  /** Returns the longest delay in seconds for changes at this interval and comparisons of this duration. */
  const longestWait = async (
    intervalSeconds: number,
    durationSeconds: number,
    totalSeconds: number,
  ): Promise<number> => {
    const clock = new FakeClock();
    const throttle = new SyncThrottle(clock);
    let longest = 0;
    for (const endMs = clock.monotonicMs() + totalSeconds * 1_000; clock.monotonicMs() < endMs; ) {
      const { waitMs } = throttle;
      longest = Math.max(longest, waitMs / 1_000);
      await clock.advance(waitMs + durationSeconds * 1_000);
      throttle.recordComparison(durationSeconds * 1_000);
      await clock.advance(intervalSeconds * 1_000);
    }
    return longest;
  };

  it('does not delay single changes', async () => {
    assert.equal(await longestWait(20, 3, 3_600), 0.5);
    assert.equal(await longestWait(5, 3, 80), 0.5, 'a short burst is not delayed either');
  });

  it('waits three times the comparison time under constant changes', async () => {
    assert.ok(Math.abs((await longestWait(0, 3, 3_600)) - 9) < 1);
    assert.ok((await longestWait(0, 30, 3_600)) > 80);
  });
});
