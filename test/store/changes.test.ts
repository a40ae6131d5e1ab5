import assert from 'node:assert/strict';
import { sql } from 'kysely';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { PostgresChanges } from '../../src/aggregator/store/changes/postgresChanges.ts';
import {
  ChangeMonitor,
  fallbackIntervalMs,
  type WatchedTable,
  watchedTables,
} from '../../src/aggregator/store/changes/storeChanges.ts';
import {
  cacheUntilChanged,
  StoreReader,
  untilChanged,
} from '../../src/aggregator/store/changes/storeReader.ts';
import { listen } from '../../src/aggregator/store/postgresStore.ts';
import type { ResolvedStore, Store } from '../../src/aggregator/store/store.ts';
import { nullLogger } from '../../src/base/logger.ts';
import { tickMs } from '../../src/base/sharedTick.ts';
import { describeOnEngines } from './support/engines.ts';

describeOnEngines('the changes of a store', (stores) => {
  let location: ResolvedStore;
  let store: Store;
  let other: Store;
  let changed: WatchedTable[];
  let rows = 0;

  const writeSetting = (db: Store['db']) =>
    db
      .insertInto('settings')
      .values({ name: `test${++rows}`, value_json: '1', updated_at_ms: 0, updated_by: 'test' })
      .execute();
  const writeMarker = (db: Store['db']) =>
    db.updateTable('live_marker').set({ restored_at_ms: ++rows }).execute();
  const until = (description: string, isDone: () => boolean) =>
    waitUntil(description, async () => isDone(), 10_000);
  const announced = (table: WatchedTable) => until(`a change of ${table}`, () => changed.includes(table));
  /** Returns the tables that have changed since the last call. A later change proves that all of them have arrived. */
  const takeChanges = async (): Promise<WatchedTable[]> => {
    await writeMarker(store.db);
    await announced('live_marker');
    return [...new Set(changed.splice(0))].filter((table) => table !== 'live_marker');
  };
  /** Waits until changes are announced without a tick. */
  const untilListening = async (): Promise<void> => {
    changed = [];
    await announced('keys');
    changed = [];
  };

  beforeEach(async () => {
    location = await stores.next();
    store = await stores.open(location);
    other = await stores.open(location);
    for (const table of watchedTables) store.changes.watch([table], () => changed.push(table));
    await untilListening();
  });

  it('come from a trigger on every watched table', async () => {
    const { rows: triggers } = await (store.dialect === 'sqlite'
      ? sql<{ name: string }>`select tbl_name as name from sqlite_schema
          where type = 'trigger' and name like '%announce%' group by tbl_name having count(*) = 3`
      : sql<{
          name: string;
        }>`select tgrelid::regclass::text as name from pg_trigger where tgname = 'announce_change'`
    ).execute(store.db);
    assert.deepEqual(triggers.map(({ name }) => name).sort(), [...watchedTables].sort());
  });

  it('name the table of an own write without waiting for a tick', async () => {
    await writeSetting(store.db);
    await announced('settings');
    assert.deepEqual(await takeChanges(), ['settings']);
  });

  it('name the table of another process within a tick', async () => {
    await writeSetting(other.db);
    await stores.clock.advance(tickMs);
    await announced('settings');
    assert.deepEqual(await takeChanges(), ['settings']);
  });

  it('omit a write that was rolled back, and one that matched no row', async () => {
    for (const { db } of [store, other]) {
      const rolledBack = db.transaction().execute(async (tx) => {
        await writeSetting(tx);
        throw new Error('canceled');
      });
      await assert.rejects(rolledBack, /canceled/);
      await db.deleteFrom('sessions').execute();
    }
    assert.deepEqual(await takeChanges(), []);
  });

  it('are announced only when a reader can see them', async () => {
    await store.db.transaction().execute(async (tx) => {
      await writeSetting(tx);
      await stores.clock.advance(tickMs);
      assert.deepEqual(changed, []);
    });
    await announced('settings');
  });

  it("omit another process's renewal of a lease", async () => {
    await other.outbox.claim('ops', 'other');
    await other.outbox.save('ops', 'other', { incidents: new Map(), outbox: new Map(), failure: null });
    await stores.clock.advance(tickMs);
    assert.deepEqual(await takeChanges(), []);
    assert.equal(store.changes.isShared, true);
  });

  it('include every table from time to time', async () => {
    stores.clock.sleep(fallbackIntervalMs);
    await stores.clock.advance(0);
    assert.equal(new Set(changed).size, watchedTables.length);
  });

  it('end the validity of a cached read', async () => {
    let reads = 0;
    const read = cacheUntilChanged(store.changes, ['settings'], async () => ++reads);
    await read();
    await takeChanges();
    assert.equal(await read(), 1);
    await writeSetting(store.db);
    await announced('settings');
    assert.equal(await read(), 2);
  });

  if (stores.engine === 'SQLite') {
    const startReader = async (read: () => Promise<number>): Promise<StoreReader> => {
      const { changes, clock } = store;
      const reader = new StoreReader({ changes, tables: ['settings'], clock, intervalMs: tickMs, read });
      await reader.refresh();
      return reader;
    };

    it('start one read for each interval of a reader, and none without a change', async () => {
      let reads = 0;
      await startReader(async () => {
        reads += 1;
        return untilChanged;
      });
      await stores.clock.advance(60_000);
      assert.equal(reads, 1);
      for (let count = 0; count < 5; count += 1) {
        await writeSetting(store.db);
        await stores.clock.advance(100);
      }
      assert.equal(reads, 2);
      await stores.clock.advance(60_000);
      assert.equal(reads, 3);
    });

    it('are not needed to repeat a read that has failed or expired', async () => {
      const results = [() => Promise.reject(new Error('down')), async () => 30_000];
      const times: number[] = [];
      const startMs = stores.clock.now();
      await startReader(async () => {
        times.push(stores.clock.now() - startMs);
        return results.shift()?.() ?? untilChanged;
      });
      await stores.clock.advance(60_000);
      assert.deepEqual(times, [0, tickMs, tickMs + 30_000]);
    });

    it('are not lost while a reader is reading', async () => {
      let reads = 0;
      await startReader(async () => {
        if (++reads === 1) await writeSetting(store.db).then(() => announced('settings'));
        return untilChanged;
      });
      await stores.clock.advance(tickMs);
      assert.equal(reads, 2);
    });

    it('include every table while the database cannot be read', async () => {
      await sql`alter table table_versions rename to hidden`.execute(other.db);
      for (let count = 0; count < 2; count += 1) {
        await stores.clock.advance(tickMs);
        assert.equal(new Set(changed.splice(0)).size, watchedTables.length);
      }
    });
  } else {
    it('include every table after the connection was lost, and are then announced again', async () => {
      const listeners = sql`from pg_stat_activity where datname = current_database() and query like 'listen %'`;
      await sql`select pg_terminate_backend(pid, 5000) ${listeners}`.execute(other.db);
      await writeSetting(other.db);
      await stores.clock.advance(tickMs);
      assert.ok(changed.includes('settings'));
      await untilListening();
      await writeSetting(other.db);
      assert.deepEqual(await takeChanges(), ['settings']);
    });

    it('include every table on every tick behind a pooler, without connecting again', async () => {
      let connections = 0;
      let reports = 0;
      const { clock } = stores;
      const refuse = async () => {
        connections += 1;
        return null;
      };
      const monitor = new ChangeMonitor(
        clock,
        (report) => new PostgresChanges({ db: store.db, listen: refuse, report, clock, logger: nullLogger }),
      );
      monitor.watch(['keys'], () => reports++);
      await clock.advance(30 * tickMs);
      await monitor.close();
      assert.deepEqual({ reports, connections }, { reports: 30, connections: 1 });
    });

    it('include every table on every tick while the connection delivers nothing', async () => {
      let isDelivering = true;
      let reports = 0;
      const { clock } = stores;
      const monitor = new ChangeMonitor(
        clock,
        (report) =>
          new PostgresChanges({
            db: store.db,
            listen: (channels, { onNotification, onEnd }) =>
              listen(location.kind === 'postgres' ? location.url : '', channels, {
                onNotification: (...args) => isDelivering && onNotification(...args),
                onEnd,
              }),
            report,
            clock,
            logger: nullLogger,
          }),
      );
      monitor.watch(['keys'], () => reports++);
      try {
        await until('the test notification', () => reports > 0);
        isDelivering = false;
        await clock.advance(3 * tickMs);
        reports = 0;
        await clock.advance(30 * tickMs);
        assert.equal(reports, 30);

        isDelivering = true;
        await waitUntil(
          'the polling to end',
          async () => {
            reports = 0;
            await clock.advance(tickMs);
            return reports === 0;
          },
          20_000,
        );
      } finally {
        await monitor.close();
      }
    });
  }
});
