import assert from 'node:assert/strict';
import { sql } from 'kysely';
import type { Store } from '../../src/aggregator/store/store.ts';
import { describeOnEngines } from './support/engines.ts';
import { miraKey, startWriteServer, type WriteServer } from './support/writeServer.ts';

/** Statements that make every write fail, and that restore writes. */
const readOnly = {
  sqlite: ['pragma query_only = on', 'pragma query_only = off'],
  postgres: [
    `create function refuse() returns trigger language plpgsql as
       $$ begin raise exception 'could not extend file' using errcode = 'disk_full'; end $$;
     create trigger refuse before insert on write_probe execute function refuse()`,
    'drop trigger refuse on write_probe',
  ],
} as const;

describeOnEngines('GET /health and /ready', (stores) => {
  let server: WriteServer;
  let store: Store;
  beforeEach(async () => {
    server = await startWriteServer(await stores.next(), stores.clock);
    store = server.opened.writeServices?.store ?? assert.fail();
  });
  afterEach(() => server.opened.dispose());

  const ready = [200, { status: 'ready', init_ok: true, store: 'ok' }];
  const unwritable = [200, { status: 'degraded', init_ok: false, store: 'unwritable' }];
  const get = async (route: string) => {
    const { status, body } = await server.request(null, 'GET', route);
    return [status, body];
  };
  const health = () => get('/health');
  const readiness = () => get('/ready');
  const healthLater = async () => {
    await stores.clock.advance(5_000);
    return health();
  };

  it('reports a store that rejects writes until it accepts them again', async () => {
    const [refuse, accept] = readOnly[store.dialect];
    assert.deepEqual(await health(), ready);
    await sql.raw(refuse).execute(store.db);
    assert.deepEqual(await healthLater(), unwritable);
    assert.deepEqual(await readiness(), [503, { ready: false, store: 'unwritable' }]);
    await sql.raw(accept).execute(store.db);
    assert.deepEqual(await healthLater(), ready);
    assert.deepEqual(await readiness(), [200, { ready: true, store: 'ok' }]);
  });

  it('writes once for any number of calls within five seconds', async () => {
    const probe = () => store.db.selectFrom('write_probe').selectAll().execute();
    await health();
    const first = await probe();
    await Promise.all([health(), health()]);
    assert.deepEqual(await probe(), first);
    await healthLater();
    assert.notDeepEqual(await probe(), first);
  });

  if (stores.engine === 'SQLite')
    it('reports a full store that can still overwrite a row', async () => {
      assert.deepEqual(await health(), ready);
      await sql`pragma max_page_count = 1`.execute(store.db);
      let status = 201;
      for (let count = 0; status === 201 && count < 200; count += 1)
        ({ status } = await server.request(miraKey, 'POST', '/auth/keys', {
          actor: 'tom',
          permissions: ['view'],
        }));
      assert.equal(status, 503);
      assert.deepEqual(await health(), unwritable);
      assert.deepEqual(await healthLater(), unwritable);
      await sql`pragma max_page_count = 100000`.execute(store.db);
      assert.deepEqual(await healthLater(), ready);
    });
});
