import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { openStore } from '../../../src/aggregator/store/openStore.ts';
import type { ResolvedStore, Store } from '../../../src/aggregator/store/store.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { createPostgresDatabase } from './sharedPostgres.ts';

/** Runs store tests on both SQLite and PostgreSQL. */

/** Creates store locations on one engine. */
export interface StoreLocations {
  /** Returns a new, empty location. */
  next(): Promise<ResolvedStore>;
  stop(): Promise<void>;
}

/** The stores of one test file on one engine. */
export interface Stores {
  readonly engine: string;
  readonly clock: FakeClock;
  next(): Promise<ResolvedStore>;
  open(location: ResolvedStore, secrets?: readonly string[]): Promise<Store>;
  /** Opens a store at a new location. */
  fresh(secrets?: readonly string[]): Promise<Store>;
}

const engines: Readonly<Record<string, () => Promise<StoreLocations>>> = {
  SQLite: async () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-store-'));
    let count = 0;
    return {
      next: () => Promise.resolve({ kind: 'sqlite', file: path.join(folder, `${++count}`, 'store.db') }),
      stop: () => Promise.resolve(rmSync(folder, { recursive: true })),
    };
  },
  PostgreSQL: async () => ({
    next: async () => ({ kind: 'postgres', url: await createPostgresDatabase() }),
    stop: () => Promise.resolve(),
  }),
};

/** Defines a suite once and runs it on every engine. Stores are closed after each test. */
export function describeOnEngines(title: string, define: (stores: Stores) => void): void {
  for (const [engine, start] of Object.entries(engines)) {
    describe(`${title} on ${engine}`, () => {
      let locations: StoreLocations;
      let clock = new FakeClock();
      const opened: Store[] = [];
      before(async () => {
        locations = await start();
      });
      after(() => locations.stop());
      beforeEach(() => {
        clock = new FakeClock();
      });
      afterEach(async () => {
        await Promise.all(opened.splice(0).map((store) => store.close()));
      });
      const stores: Stores = {
        engine,
        get clock() {
          return clock;
        },
        next: () => locations.next(),
        async open(location, secrets = []) {
          const store = await openStore(location, { clock, logger: nullLogger, secrets });
          opened.push(store);
          return store;
        },
        fresh: async (secrets) => stores.open(await locations.next(), secrets),
      };
      define(stores);
    });
  }
}
