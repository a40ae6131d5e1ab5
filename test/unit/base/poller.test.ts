import assert from 'node:assert/strict';
import { delay } from '../../../src/base/clock.ts';
import { Poller } from '../../../src/base/poller.ts';
import { FakeClock } from '../../support/fakeClock.ts';

/** Creates a poller whose polls take 100ms and are 1,000ms apart. `starts` lists the time at which each began. */
function createPoller() {
  const clock = new FakeClock();
  const originMs = clock.monotonicMs();
  const starts: number[] = [];
  const poller = new Poller(clock, async () => {
    starts.push(clock.monotonicMs() - originMs);
    await delay(clock, 100);
    return 1_000;
  });
  return { clock, poller, starts };
}

describe('Poller', () => {
  it('polls immediately when started, then after each returned delay', async () => {
    const { clock, poller, starts } = createPoller();
    poller.start();
    await clock.advance(2_500);
    assert.deepEqual(starts, [0, 1_100, 2_200]);
  });

  it('waits for the initial delay', async () => {
    const { clock, poller, starts } = createPoller();
    poller.start(300);
    await clock.advance(500);
    assert.deepEqual(starts, [300]);
  });

  it('polls on demand only when due, and sets no timer before it is started', async () => {
    const { clock, poller, starts } = createPoller();
    assert.equal(poller.pollIfDue(), poller.pollIfDue());
    await clock.advance(1_099);
    await poller.pollIfDue();
    assert.deepEqual([starts, clock.pendingTimers], [[0], 0]);
    await clock.advance(1);
    void poller.pollIfDue();
    assert.deepEqual(starts, [0, 1_100]);
  });

  it('queues one shared poll behind the one in progress', async () => {
    const { clock, poller, starts } = createPoller();
    poller.start();
    assert.equal(poller.pollNow(), poller.pollNow());
    await clock.advance(1_200);
    assert.deepEqual(starts, [0, 100, 1_200]);
  });

  it('keeps the due time across a stop and a restart', async () => {
    const { clock, poller, starts } = createPoller();
    poller.start();
    await clock.advance(200);
    poller.stop();
    assert.equal(clock.pendingTimers, 0);
    poller.start();
    await clock.advance(1_000);
    assert.deepEqual(starts, [0, 1_100]);
  });

  it('drops a queued poll when it is disposed', async () => {
    const { clock, poller, starts } = createPoller();
    poller.start();
    const queued = poller.pollNow();
    poller.dispose();
    await clock.advance(5_000);
    await queued;
    assert.deepEqual([starts, clock.pendingTimers], [[0], 0]);
  });
});
