import assert from 'node:assert/strict';
import { CallDeadlines } from '../../../src/http/callDeadlines.ts';
import { FakeClock } from '../../support/fakeClock.ts';

describe('a request deadline', () => {
  it('expires on time and leaves no timer behind', async () => {
    const clock = new FakeClock();
    const deadlines = new CallDeadlines(clock);
    const first = deadlines.start(1_000);
    const second = deadlines.start(5_000);
    await clock.advance(999);
    assert.equal(first.signal.aborted, false);
    await clock.advance(1);
    assert.deepEqual([first.signal.aborted, second.signal.aborted], [true, false]);
    first.dispose();
    second.dispose();
    assert.equal(clock.pendingTimers, 0);
  });

  it('excludes event loop stalls', async () => {
    const clock = new FakeClock();
    const deadline = new CallDeadlines(clock).start(1_000);
    await clock.advance(400);
    clock.sleep(3_000);
    await clock.advance(450);
    assert.equal(deadline.signal.aborted, false);
    await clock.advance(200);
    assert.equal(deadline.signal.aborted, true);
  });

  it('leaves time to read a response after a stall of any length', async () => {
    const clock = new FakeClock();
    const deadline = new CallDeadlines(clock).start(1_000);
    await clock.advance(990);
    clock.sleep(60_000);
    await clock.advance(200);
    assert.equal(deadline.signal.aborted, false);
    await clock.advance(100);
    assert.equal(deadline.signal.aborted, true);
  });

  for (const stallMs of [60, 200, 900])
    it(`expires after twice its limit with repeated stalls of ${stallMs}ms`, async () => {
      const clock = new FakeClock();
      const deadline = new CallDeadlines(clock).start(5_000);
      const startedMs = clock.monotonicMs();
      while (!deadline.signal.aborted) {
        await clock.advance(100);
        clock.sleep(stallMs);
        await clock.advance(0);
      }
      const tookMs = clock.monotonicMs() - startedMs;
      assert.ok(tookMs > 5_000 && tookMs <= 10_000 + 2 * stallMs, `${tookMs} ms`);
    });
});
