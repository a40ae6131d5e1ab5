import assert from 'node:assert/strict';
import { DatabaseSync } from 'node:sqlite';
import { sql } from 'kysely';
import { deferDatabase } from '../../../../src/aggregator/store/deferredDatabase.ts';
import { createQueryBuilder } from '../../../../src/aggregator/store/sqliteStore.ts';
import { StoreUnreachableError } from '../../../../src/aggregator/store/storeUnreachableError.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

describe('a SQLite store that could not be opened', () => {
  it('fails every query until it opens, and then runs transactions', async () => {
    const clock = new FakeClock();
    const error = new Error('disk full');
    let isFull = true;
    const open = async () =>
      isFull ? Promise.reject(error) : createQueryBuilder(new DatabaseSync(':memory:'));
    const db = deferDatabase({ dialect: 'sqlite', open, error, clock, logger: nullLogger });
    const run = (...statements: string[]) =>
      db.transaction().execute(async (tx) => {
        for (const statement of statements) await sql.raw(statement).execute(tx);
      });
    for (const isStillFull of [true, false]) {
      await assert.rejects(run('select 1'), StoreUnreachableError);
      isFull = isStillFull;
      await clock.advance(5_000);
    }
    await run('create table t (n unique)', 'insert into t values (1)');
    await assert.rejects(run('insert into t values (2)', 'insert into t values (1)'));
    assert.deepEqual((await sql`select n from t`.execute(db)).rows, [{ n: 1 }]);
    await db.destroy();
    assert.equal(clock.pendingTimers, 0);
  });
});
