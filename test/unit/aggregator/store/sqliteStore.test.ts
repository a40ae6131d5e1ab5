import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { sql } from 'kysely';
import { openSqlite } from '../../../../src/aggregator/store/sqliteStore.ts';
import { storeMessages } from '../../../../src/aggregator/store/storeMessages.ts';
import { messagePattern } from '../../../support/messagePattern.ts';

const storeModule = new URL('../../../../src/aggregator/store/sqliteStore.ts', import.meta.url).href;

describe('a SQLite store', () => {
  it('fails to open if its folder cannot be created', () => {
    // Runs in a child process, because the regression is an infinite loop.
    const script = `import { openSqlite } from ${JSON.stringify(storeModule)};
      await openSqlite('/proc/none/store.db').catch((error) => console.log(error.message));`;
    const { stdout } = spawnSync(process.execPath, ['--input-type=module', '--eval', script], {
      encoding: 'utf8',
      timeout: 20_000,
    });
    assert.match(stdout, messagePattern(storeMessages.sqliteFailed, { file: '/proc/none/store.db' }));
  });

  it('waits for a lock held by another process, both when opening and when writing', async () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-shared-'));
    const file = path.join(folder, 'store.db');
    const other = new DatabaseSync(file);
    other.exec('create table t (a integer); begin exclusive');
    const opening = openSqlite(file);
    await nextTurn();
    other.exec('commit');
    const db = await opening;
    other.exec('begin immediate');
    const writing = sql`insert into t values (1)`.execute(db);
    await nextTurn();
    other.exec('commit');
    await writing;
    const { rows } = await sql<{ n: number }>`select count(*) as n from t`.execute(db);
    await db.destroy();
    other.close();
    rmSync(folder, { recursive: true });
    assert.deepEqual(rows, [{ n: 1 }]);
  });
});

describe('rows of a SQLite store', () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-rows-'));
  });
  after(() => rmSync(folder, { recursive: true }));

  it('are plain objects that include columns added after the query was prepared', async () => {
    const db = await openSqlite(path.join(folder, 'store.db'));
    const all = sql<Record<string, unknown>>`select * from t`;
    await sql`create table t (a integer, b text)`.execute(db);
    await sql`insert into t values (1, null), (2, 'x')`.execute(db);
    assert.deepEqual((await all.execute(db)).rows, [
      { a: 1, b: null },
      { a: 2, b: 'x' },
    ]);
    await sql`alter table t add column c integer default 3`.execute(db);
    assert.deepEqual((await all.execute(db)).rows[0], { a: 1, b: null, c: 3 });
    await db.destroy();
  });
});
