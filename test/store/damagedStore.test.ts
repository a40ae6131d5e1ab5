import assert from 'node:assert/strict';
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { sql } from 'kysely';
import { checkStore } from '../../src/cli/check/checkStore.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { waitUntil } from '../support/processes.ts';
import { miraKey, startWriteServer, type WriteServer } from './support/writeServer.ts';

describe('a corrupt SQLite store', () => {
  const clock = new FakeClock(Date.now());
  let store: { readonly kind: 'sqlite'; readonly file: string };
  let server: WriteServer;

  beforeEach(async () => {
    store = {
      kind: 'sqlite',
      file: path.join(mkdtempSync(path.join(tmpdir(), 'proxbox-damage-')), 'store.db'),
    };
    server = await startWriteServer(store, clock);
    await server.request(miraKey, 'POST', '/auth/keys', { actor: 'tom', permissions: ['view'] });
    await server.opened.dispose();
  });
  afterEach(async () => {
    await server.opened.dispose();
    rmSync(path.dirname(store.file), { recursive: true });
  });

  /** Zeroes the first page of a table, or of the file. */
  function damage(table: string | null): void {
    const database = new DatabaseSync(store.file);
    const page =
      database.prepare('select rootpage from sqlite_schema where name = ?').get(table)?.rootpage ?? 1;
    const size = Number(database.prepare('pragma page_size').get()?.page_size);
    database.close();
    const descriptor = openSync(store.file, 'r+');
    writeSync(descriptor, Buffer.alloc(size), 0, size, (Number(page) - 1) * size);
    closeSync(descriptor);
  }
  const health = async () => (await server.request(null, 'GET', '/health')).body.store;

  for (const table of ['audit', 'keys', 'intent_plans', null])
    it(`is reported by the aggregator and by check if ${table ?? 'its header'} is damaged`, async () => {
      damage(table);
      assert.equal((await checkStore({ store })).result.state, 'failed');
      server = await startWriteServer(store, clock, { clusters: [] });
      assert.equal(await health(), 'damaged');
      const polling = server.opened.collector.watch({ guestConfigs: false });
      await waitUntil(
        'the alarm',
        () => server.opened.alarms.all().some(({ kind }) => kind === 'storeFailed'),
        30_000,
      );
      polling.dispose();
      await clock.advance(120_000);
      assert.equal(await health(), 'damaged');
      assert.equal((await server.request(null, 'POST', '/auth/session', { key: miraKey })).status, 204);
      assert.equal((await server.request(miraKey, 'GET', '/me')).status, 200);
    });

  it('is reported as soon as any query hits new damage', async () => {
    server = await startWriteServer(store, clock);
    const { db } = server.opened.writeServices?.store ?? assert.fail();
    assert.equal(await health(), 'ok');
    damage('intent_plans');
    await sql`pragma shrink_memory`.execute(db);
    await assert.rejects(sql`select * from intent_plans`.execute(db));
    assert.equal(await health(), 'damaged');
    const run = {
      cluster: server.opened.collector.readers[0]?.key,
      run_uuid: 'stop',
      steps: [{ verb: 'stop', vmid: 100 }],
    };
    assert.equal((await server.request(miraKey, 'POST', '/operate', run)).status, 503);
  });
});
