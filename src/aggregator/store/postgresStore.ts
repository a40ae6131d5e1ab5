import { Kysely, PostgresDialect, type PostgresPool, type PostgresPoolClient } from 'kysely';
import pg from 'pg';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { StoreSchema } from '../database/schema.ts';
import { OutageWatch } from './outageWatch.ts';
import { placeOfUrl } from './postgresPlace.ts';
import { StoreAway } from './storeAway.ts';
import { StoreError } from './storeError.ts';

const connectTimeoutMs = 5_000;

/** Longest statement, and longest wait for a lock that another aggregator holds, milliseconds. */
const statementTimeoutMs = 15_000;
const lockTimeoutMs = 10_000;

const bigintType = 20;

/**
 * Opens a pool of connections to PostgreSQL and makes sure that it answers.
 *
 * @throws StoreError when it cannot be reached or refuses; the text holds neither user nor password.
 */
export async function openPostgres(url: string, clock: Clock, logger: Logger): Promise<Kysely<StoreSchema>> {
  const pool = new pg.Pool({
    connectionString: url,
    application_name: 'proxbox-aggregator',
    max: 10,
    connectionTimeoutMillis: connectTimeoutMs,
    statement_timeout: statementTimeoutMs,
    lock_timeout: lockTimeoutMs,
    // The server may be gone without saying so.
    query_timeout: statementTimeoutMs + 5_000,
    idle_in_transaction_session_timeout: statementTimeoutMs,
    keepAlive: true,
    types: { getTypeParser: readNumbers as typeof pg.types.getTypeParser },
  });
  const watch = new OutageWatch(clock, logger);
  // A connection without a listener that breaks would end the process: the pool listens to idle ones only.
  pool.on('error', (error) => watch.noteFailure(error));
  pool.on('connect', (client) => client.on('error', (error) => watch.noteFailure(error)));
  try {
    const client = await pool.connect();
    client.release();
  } catch (error) {
    await pool.end();
    throw new StoreError(
      `the PostgreSQL store at ${placeOfUrl(url)} cannot be used (${codeOf(error)}). Check the connection string, the server and the password.`,
    );
  }
  return new Kysely<StoreSchema>({ dialect: new PostgresDialect({ pool: watched(pool, watch, clock) }) });
}

/** The pool as the query layer uses it; what a server that is away makes fail rejects with {@link StoreAway}. */
function watched(pool: pg.Pool, watch: OutageWatch, clock: Clock): PostgresPool {
  const noting = async <T>(ask: () => Promise<T>): Promise<T> => {
    const askedMs = clock.monotonicMs();
    try {
      const answer = await ask();
      watch.noteAnswer(askedMs);
      return answer;
    } catch (error) {
      if (!isAway(error)) throw error;
      watch.noteFailure(error);
      throw new StoreAway(error);
    }
  };
  return {
    options: pool.options,
    end: () => pool.end(),
    async connect() {
      const client = await noting(() => pool.connect());
      let isBroken = false;
      const query = (text: string, values: readonly unknown[]): Promise<pg.QueryResult> =>
        noting(() => client.query(text, [...values])).catch((error: unknown) => {
          isBroken ||= error instanceof StoreAway;
          throw error;
        });
      return {
        // Of the two forms of a query, the one with a cursor is not used here.
        query: query as unknown as PostgresPoolClient['query'],
        release: (destroys) => client.release(destroys === true || isBroken),
      };
    },
  };
}

/** Codes of a server that ends, starts or cannot be reached (PostgreSQL, appendix A). */
const awayCode = /^(08|57P0)/;

/** An error that the server itself did not word comes from the way there. */
function isAway(error: unknown): boolean {
  if (error instanceof pg.DatabaseError) return awayCode.test(error.code ?? '');
  return error instanceof Error && !(error instanceof TypeError) && !(error instanceof RangeError);
}

/** Numbers of ours (times, ids, counts) stay below 2^53; the driver's default would make them texts. */
function readNumbers(type: number, format?: 'text' | 'binary'): (value: string) => unknown {
  if (type === bigintType && format !== 'binary') return Number;
  return pg.types.getTypeParser(type, format ?? 'text');
}

/** PostgreSQL's own message may quote the user; its code (28P01, 3D000, ECONNREFUSED) says enough. */
function codeOf(error: unknown): string {
  if (error instanceof Error && 'code' in error && typeof error.code === 'string') return error.code;
  return error instanceof Error && error.message.includes('timeout') ? 'no answer in time' : 'unknown error';
}
