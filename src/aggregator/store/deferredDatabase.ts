import {
  CompiledQuery,
  type DatabaseConnection,
  type Driver,
  Kysely,
  PostgresAdapter,
  PostgresIntrospector,
  PostgresQueryCompiler,
  SqliteAdapter,
  SqliteIntrospector,
  SqliteQueryCompiler,
} from 'kysely';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { Poller } from '../../base/poller.ts';
import type { Dialect } from './database/dialect.ts';
import type { StoreSchema } from './database/schema.ts';
import { storeMessages } from './storeMessages.ts';
import { StoreUnreachableError } from './storeUnreachableError.ts';

/** Stands in for a database that could not be opened at startup. */

type Database = Kysely<StoreSchema>;

export interface DeferredDatabaseOptions {
  readonly dialect: Dialect;
  /** Connects to the database and migrates it. */
  readonly open: () => Promise<Database>;
  /** Why the first attempt failed. */
  readonly error: unknown;
  readonly clock: Clock;
  readonly logger: Logger;
}

const retryMs = 2_000;

/** Returns a database whose queries fail immediately until `open` has succeeded, so that none sees an old schema. */
export function deferDatabase(options: DeferredDatabaseOptions): Database {
  const isSqlite = options.dialect === 'sqlite';
  return new Kysely({
    dialect: {
      createDriver: () => new DeferredDriver(options),
      createAdapter: () => (isSqlite ? new SqliteAdapter() : new PostgresAdapter()),
      createQueryCompiler: () => (isSqlite ? new SqliteQueryCompiler() : new PostgresQueryCompiler()),
      createIntrospector: (db) => (isSqlite ? new SqliteIntrospector(db) : new PostgresIntrospector(db)),
    },
  });
}

/** Borrows its connections from the opened database. */
class DeferredDriver implements Driver {
  readonly #options: DeferredDatabaseOptions;
  readonly #poller: Poller;
  readonly #releases = new WeakMap<DatabaseConnection, () => void>();
  #database: Database | null = null;
  #error: unknown;

  constructor(options: DeferredDatabaseOptions) {
    this.#options = options;
    this.#poller = new Poller(options.clock, () =>
      this.#open()
        .catch((error: unknown) => this.#recordFailure(error))
        .then(() => retryMs),
    );
    this.#recordFailure(options.error);
  }

  async init(): Promise<void> {
    this.#poller.start(retryMs);
  }

  async acquireConnection(): Promise<DatabaseConnection> {
    const database = this.#database;
    // The query fails instead of this call, because Kysely would keep SQLite's only connection locked.
    if (database === null) return toConnection(() => Promise.reject(new StoreUnreachableError(this.#error)));
    return new Promise((resolve, reject) => {
      const borrow = (borrowed: Database): Promise<void> =>
        new Promise((release) => {
          const connection = toConnection(<Row>(query: CompiledQuery) => borrowed.executeQuery<Row>(query));
          this.#releases.set(connection, release);
          resolve(connection);
        });
      database.connection().execute(borrow).catch(reject);
    });
  }

  async releaseConnection(connection: DatabaseConnection): Promise<void> {
    this.#releases.get(connection)?.();
  }

  async beginTransaction(connection: DatabaseConnection): Promise<void> {
    await connection.executeQuery(
      CompiledQuery.raw(this.#options.dialect === 'sqlite' ? 'begin immediate' : 'begin'),
    );
  }

  async commitTransaction(connection: DatabaseConnection): Promise<void> {
    await connection.executeQuery(CompiledQuery.raw('commit'));
  }

  async rollbackTransaction(connection: DatabaseConnection): Promise<void> {
    await connection.executeQuery(CompiledQuery.raw('rollback'));
  }

  async destroy(): Promise<void> {
    this.#poller.dispose();
    await this.#database?.destroy();
  }

  async #open(): Promise<void> {
    const database = await this.#options.open();
    if (this.#poller.isDisposed) return database.destroy();
    this.#poller.dispose();
    this.#database = database;
    this.#options.logger.info(storeMessages.logRecovered());
  }

  #recordFailure(error: unknown): void {
    if (String(error) !== String(this.#error))
      this.#options.logger.error(storeMessages.logDeferred(), { error });
    this.#error = error;
  }
}

function toConnection(executeQuery: DatabaseConnection['executeQuery']): DatabaseConnection {
  return {
    executeQuery,
    async *streamQuery<Row>(query: CompiledQuery) {
      yield await executeQuery<Row>(query);
    },
  };
}
