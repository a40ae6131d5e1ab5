import assert from 'node:assert/strict';
import { StoreClock } from '../../../../src/aggregator/store/storeClock.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

const hour = 3_600_000;

describe('StoreClock', () => {
  let machine: FakeClock;
  let database: FakeClock;
  let roundTripMs: number;
  let clock: StoreClock;

  beforeEach(() => {
    machine = new FakeClock();
    database = new FakeClock(machine.now() + hour);
    roundTripMs = 0;
    clock = new StoreClock(machine, async () => {
      await machine.advance(roundTripMs / 2);
      await database.advance(roundTripMs / 2);
      const now = database.now();
      await machine.advance(roundTripMs / 2);
      await database.advance(roundTripMs / 2);
      return now;
    });
  });

  it('follows the database regardless of the system clock', async () => {
    roundTripMs = 400;
    await clock.sync();
    assert.equal(clock.now(), database.now());
    await machine.advance(5_000);
    machine.shiftWallClock(-2 * hour);
    assert.equal(clock.now(), database.now() + 5_000);
  });

  it("follows a change of the database's clock", async () => {
    await clock.sync();
    database.shiftWallClock(-hour);
    await clock.sync();
    assert.equal(clock.now(), database.now());
  });

  it('ignores a slow response once it is synchronized', async () => {
    await clock.sync();
    roundTripMs = 10_000;
    database.shiftWallClock(hour);
    await clock.sync();
    assert.equal(clock.now(), database.now() - hour);
  });

  it('keeps running while the database is unreachable', async () => {
    let isDown = false;
    clock = new StoreClock(machine, () =>
      isDown ? Promise.reject(new Error('away')) : Promise.resolve(database.now()),
    );
    await clock.sync();
    isDown = true;
    await machine.advance(1_000);
    await assert.rejects(clock.sync(), /away/);
    assert.equal(clock.now(), database.now() + 1_000);
  });

  it('uses the system clock for SQLite', async () => {
    clock = new StoreClock(machine, null);
    await clock.sync();
    machine.shiftWallClock(hour);
    assert.equal(clock.now(), machine.now());
  });
});
