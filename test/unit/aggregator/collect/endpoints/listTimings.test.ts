import assert from 'node:assert/strict';
import { ListTimings } from '../../../../../src/aggregator/collect/endpoints/listTimings.ts';
import { fleetError } from '../../../../../src/contract/model/createFleetError.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';

/** Simulates requests for the guest list with a configured timeout of five seconds. */
function guestList() {
  const clock = new FakeClock();
  const times = new ListTimings(clock, 5_000);
  const call = async (durationMs: number, othersResponded = true): Promise<number> => {
    const deadlineMs = times.timeoutMs('resources');
    times.start('resources');
    await clock.advance(Math.min(durationMs, deadlineMs));
    const error = durationMs > deadlineMs ? fleetError('timeout', 'no answer') : null;
    times.end('resources', { error, isRepresentative: true, othersResponded });
    return times.timeoutMs('resources') / 1000;
  };
  return { times, call };
}

describe('the timeout of a list', () => {
  it('starts at the configured value and grows with the response time', async () => {
    const { call } = guestList();
    assert.deepEqual([await call(50), await call(1_500), await call(3_000)], [5, 5, 9]);
  });

  it('grows up to sixfold while only this list times out', async () => {
    const slow = guestList();
    assert.deepEqual([await slow.call(7_000), await slow.call(7_000), await slow.call(7_000)], [10, 21, 21]);
    const stuck = guestList();
    const grown: number[] = [];
    for (let call = 0; call < 4; call += 1) grown.push(await stuck.call(Number.POSITIVE_INFINITY));
    assert.deepEqual(grown, [10, 20, 30, 30]);
  });

  it('shrinks gradually once the list is fast again', async () => {
    const { call } = guestList();
    await call(7_000);
    await call(7_000);
    assert.deepEqual([await call(100), await call(100), await call(100)], [10.5, 5.25, 5]);
  });

  it('doubles at most, after two timeouts, if the whole cluster is unresponsive', async () => {
    const { call } = guestList();
    const never = Number.POSITIVE_INFINITY;
    assert.deepEqual(
      [await call(never, false), await call(never, false), await call(never, false)],
      [5, 10, 10],
    );
  });

  it('is a whole number of milliseconds', async () => {
    const { times, call } = guestList();
    await call(2_000.123);
    assert.equal(times.timeoutMs('resources'), 6_001);
  });

  it('exceeds 30s only if configured', async () => {
    const clock = new FakeClock();
    const times = new ListTimings(clock, 60_000);
    times.start('resources');
    await clock.advance(60_000);
    const error = fleetError('timeout', 'no answer');
    times.end('resources', { error, isRepresentative: true, othersResponded: true });
    assert.equal(times.timeoutMs('resources'), 60_000);
  });

  it('does not affect other lists', async () => {
    const { times, call } = guestList();
    await call(7_000);
    assert.equal(times.timeoutMs('status'), 5_000);
  });
});
