import assert from 'node:assert/strict';
import { Lockout } from '../../../../src/aggregator/serve/access/lockout.ts';
import { RateLimit } from '../../../../src/aggregator/serve/access/rateLimit.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

const addresses = Array.from({ length: 10_001 }, (_, index) => `10.${index >> 8}.${index & 255}.1`);

describe('limits per client address', () => {
  it('allow a new request one minute after the oldest counted one', async () => {
    const clock = new FakeClock();
    const limit = new RateLimit(clock, 2);
    assert.equal(limit.take('a'), null);
    await clock.advance(30_000);
    assert.equal(limit.take('a'), null);
    assert.equal(limit.take('a'), 30);
    await clock.advance(29_500);
    assert.equal(limit.take('a'), 1);
    await clock.advance(500);
    assert.equal(limit.take('a'), null);
    assert.equal(limit.take('a'), 30);
  });

  it('do not count rejected requests', async () => {
    const clock = new FakeClock();
    const limit = new RateLimit(clock, 1);
    limit.take('a');
    for (let i = 0; i < 100; i += 1) assert.equal(limit.take('a'), 60);
    await clock.advance(60_000);
    assert.equal(limit.take('a'), null);
  });

  it('are unaffected by changes to the system clock', async () => {
    const clock = new FakeClock();
    const limit = new RateLimit(clock, 1);
    const lockout = new Lockout(clock);
    limit.take('a');
    for (let i = 0; i < 5; i += 1) lockout.recordFailure('a');
    clock.shiftWallClock(-3_600_000);
    assert.deepEqual([limit.take('a'), lockout.remainingLockoutSeconds('a')], [60, 300]);
    clock.shiftWallClock(7_200_000);
    assert.deepEqual([limit.take('a'), lockout.remainingLockoutSeconds('a')], [60, 300]);
    await clock.advance(300_000);
    assert.deepEqual([limit.take('a'), lockout.remainingLockoutSeconds('a')], [null, null]);
  });

  it('track only the most recent addresses', () => {
    const clock = new FakeClock();
    const limit = new RateLimit(clock, 1);
    const lockout = new Lockout(clock);
    for (const address of addresses) {
      limit.take(address);
      lockout.recordFailure(address);
    }
    assert.equal(limit.take(addresses[0]!), null);
    assert.equal(limit.take(addresses.at(-1)!), 60);
    assert.equal(lockout.recordFailure(addresses[0]!), 4);
    assert.equal(lockout.recordFailure(addresses.at(-1)!), 3);
  });

  it('lock out for five minutes from the first failure', async () => {
    const clock = new FakeClock();
    const lockout = new Lockout(clock);
    lockout.recordFailure('a');
    await clock.advance(299_000);
    for (let i = 0; i < 4; i += 1) lockout.recordFailure('a');
    assert.equal(lockout.remainingLockoutSeconds('a'), 1);
    await clock.advance(1_000);
    assert.equal(lockout.remainingLockoutSeconds('a'), null);
    assert.equal(lockout.recordFailure('a'), 4);
  });
});
