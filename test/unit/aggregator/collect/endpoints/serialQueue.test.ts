import assert from 'node:assert/strict';
import { SerialQueue } from '../../../../../src/aggregator/collect/endpoints/serialQueue.ts';
import { delay } from '../../../../../src/base/clock.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';

describe('SerialQueue', () => {
  it('sends requests one at a time', async () => {
    const clock = new FakeClock();
    const queue = new SerialQueue(100, clock);
    let inFlight = 0;
    let peak = 0;
    const calls = Array.from({ length: 4 }, () =>
      queue.run(async () => {
        peak = Math.max(peak, ++inFlight);
        await delay(clock, 20);
        inFlight -= 1;
      }),
    );
    await clock.advance(80);
    await Promise.all(calls);
    assert.equal(peak, 1);
    assert.equal(clock.pendingTimers, 0);
  });

  it('waits only briefly for a hanging request, and not for a failed one', async () => {
    const clock = new FakeClock();
    const queue = new SerialQueue(100, clock);
    const answered: string[] = [];
    const call = (name: string) => queue.run(async () => void answered.push(name));
    void queue.run(() => new Promise(() => undefined));
    void call('first');
    void call('second');
    await clock.advance(99);
    assert.deepEqual(answered, []);
    await clock.advance(1);
    assert.deepEqual(answered, ['first', 'second']);
    const failing = queue.run(() => Promise.reject(new Error('reset')));
    const third = call('third');
    await assert.rejects(failing);
    await third;
    assert.equal(clock.pendingTimers, 0);
  });

  it('sends background requests last, and lets none of them block the others', async () => {
    const clock = new FakeClock();
    const queue = new SerialQueue(100, clock);
    const startMs = clock.monotonicMs();
    const sent: [string, number][] = [];
    const call = (name: string, durationMs: number) => () => {
      sent.push([name, clock.monotonicMs() - startMs]);
      return delay(clock, durationMs);
    };
    void queue.runInBackground(call('hanging', 9_000));
    void queue.runInBackground(call('also hanging', 9_000));
    void queue.runInBackground(call('last', 10));
    void queue.run(call('foreground', 10));
    await clock.advance(10_000);
    assert.deepEqual(sent, [
      ['hanging', 0],
      ['foreground', 100],
      ['also hanging', 110],
      ['last', 1_110],
    ]);
    assert.equal(clock.pendingTimers, 0);
  });

  it('waits longer for a request that is typically slow', async () => {
    const clock = new FakeClock();
    const queue = new SerialQueue(100, clock);
    const sent: number[] = [];
    const startMs = clock.monotonicMs();
    const call = (durationMs: number, typicalMs: number | null) =>
      queue.run(() => {
        sent.push(clock.monotonicMs() - startMs);
        return delay(clock, durationMs);
      }, typicalMs);
    const calls = [call(250, 200), call(90, null), call(90, null), call(5_000, 250), call(10, null)];
    await clock.advance(10_000);
    await Promise.all(calls);
    assert.deepEqual(sent, [0, 250, 340, 430, 930]);
  });
});
