import { Kysely, type LogConfig, PostgresDialect, type PostgresPool, type PostgresPoolClient } from 'kysely';
import pg from 'pg';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { Listener, ListenerEvents } from './changes/postgresChanges.ts';
import type { StoreSchema } from './database/schema.ts';
import { describePostgresUrl } from './describePostgresUrl.ts';
import { OutageLogger } from './outageLogger.ts';
import { StoreError } from './storeError.ts';
import { storeMessages } from './storeMessages.ts';
import { StoreUnreachableError } from './storeUnreachableError.ts';

/** The PostgreSQL connection pool of the store. */

const connectTimeoutMs = 5_000;

/** The timeouts for a statement, and for a lock that another aggregator holds. */
const statementTimeoutMs = 15_000;
const lockTimeoutMs = 10_000;

const bigintOid = 20;

/**
 * Opens a connection pool and verifies that PostgreSQL responds.
 *
 * @throws StoreError if the connection fails. The message includes neither user name nor password.
 */
export async function openPostgres(
  url: string,
  clock: Clock,
  logger: Logger,
  log: LogConfig = [],
): Promise<Kysely<StoreSchema>> {
  const pool = new pg.Pool({
    ...connectionOptions(url),
    max: 10,
    types: { getTypeParser: typeParserFor as typeof pg.types.getTypeParser },
  });
  const outages = new OutageLogger(clock, logger);
  // An unhandled connection error would crash the process, and the pool only handles those of idle connections.
  pool.on('error', (error) => outages.recordFailure(error));
  pool.on('connect', (client) => client.on('error', (error) => outages.recordFailure(error)));
  try {
    const client = await pool.connect();
    client.release();
  } catch (error) {
    await pool.end();
    const details = { location: describePostgresUrl(url), reason: reasonOf(error) };
    if (details.reason.includes('unsupported startup parameter'))
      throw new StoreError(storeMessages.poolerRefused({ location: details.location }));
    throw new StoreError(
      /CERT|SIGNATURE/.test(codeOf(error))
        ? storeMessages.postgresUntrusted(details)
        : storeMessages.postgresFailed(details),
      // The original error may name the user, so only its code is kept.
      isConnectionError(error)
        ? new StoreUnreachableError(new Error(codeOf(error)))
        : Object.assign(new Error('connection rejected'), { code: codeOf(error) }),
    );
  }
  return new Kysely<StoreSchema>({
    dialect: new PostgresDialect({ pool: withOutageTracking(pool, outages, clock) }),
    log,
  });
}

/**
 * Opens a connection outside the pool, and subscribes it to channels. Returns `null` behind a pooler, which would leave
 * the subscription on a connection that it lends to other clients.
 */
export async function listen(
  url: string,
  channels: readonly string[],
  { onNotification, onEnd }: ListenerEvents,
): Promise<Listener | null> {
  const client = new pg.Client(connectionOptions(url));
  client.on('error', onEnd).on('end', onEnd);
  client.on('notification', ({ channel, payload = '' }) => onNotification(channel, payload));
  const close = async (): Promise<void> => {
    void client.end().catch(() => undefined);
    // A server that has disappeared would never confirm the end.
    client.connection.stream.destroy();
  };
  try {
    await client.connect();
    // A pooler gives its clients process IDs of its own.
    const { rows } = await client.query<{ pid: number }>('select pg_backend_pid() as pid');
    if ('processID' in client && client.processID !== rows[0]?.pid) return close().then(() => null);
    await client.query(channels.map((channel) => `listen ${client.escapeIdentifier(channel)}`).join('; '));
  } catch (error) {
    await close();
    throw error;
  }
  return { close };
}

function connectionOptions(url: string): pg.ClientConfig {
  return {
    connectionString: withExplicitSslMode(url),
    application_name: 'proxbox-aggregator',
    connectionTimeoutMillis: connectTimeoutMs,
    statement_timeout: statementTimeoutMs,
    lock_timeout: lockTimeoutMs,
    // The server may disappear without closing the connection.
    query_timeout: statementTimeoutMs + 5_000,
    idle_in_transaction_session_timeout: statementTimeoutMs,
    keepAlive: true,
  };
}

/** The driver treats these modes as `verify-full`, and says so in a warning that would break the JSON log. */
function withExplicitSslMode(url: string): string {
  return /[?&]uselibpqcompat=true/.test(url)
    ? url
    : url.replace(/([?&]sslmode=)(?:prefer|require|verify-ca)(?=&|$)/, '$1verify-full');
}

/** Returns why a connection failed. Quoted names are left out, because one of them may be the user's. */
function reasonOf(error: unknown): string {
  if (error instanceof pg.DatabaseError)
    return `${error.code}: ${error.message.replace(/ ?["«»][^"«»]*["«»]/g, '')}`;
  return error instanceof Error && (!('code' in error) || 'path' in error) ? error.message : codeOf(error);
}

/** Wraps the pool so that connection failures are logged and reject with `StoreUnreachableError`. */
function withOutageTracking(pool: pg.Pool, outages: OutageLogger, clock: Clock): PostgresPool {
  const track = async <T>(run: () => Promise<T>): Promise<T> => {
    const sentAtMs = clock.monotonicMs();
    try {
      const result = await run();
      outages.recordSuccess(sentAtMs);
      return result;
    } catch (error) {
      if (!isConnectionError(error)) throw error;
      outages.recordFailure(error);
      throw new StoreUnreachableError(error);
    }
  };
  return {
    options: pool.options,
    end: () => pool.end(),
    async connect() {
      const client = await track(() => pool.connect());
      let isBroken = false;
      const query = (text: string, values: readonly unknown[]): Promise<pg.QueryResult> =>
        track(() => client.query(text, [...values])).catch((error: unknown) => {
          isBroken ||= error instanceof StoreUnreachableError;
          throw error;
        });
      return {
        // The cursor overload of `query` is never used.
        query: query as unknown as PostgresPoolClient['query'],
        release: (shouldDestroy) => client.release(shouldDestroy === true || isBroken),
      };
    },
  };
}

/** The error codes of a server that is stopping, starting or unreachable (PostgreSQL manual, appendix A). */
const unreachableCodePattern = /^(08|57P0)/;

/** Whether an error is a connection failure. All client-side errors count, except `TypeError` and `RangeError`. */
function isConnectionError(error: unknown): boolean {
  if (error instanceof pg.DatabaseError) return unreachableCodePattern.test(error.code ?? '');
  return error instanceof Error && !(error instanceof TypeError) && !(error instanceof RangeError);
}

/** Parses bigint columns as numbers instead of strings. Our timestamps, IDs and counts stay below 2^53. */
function typeParserFor(type: number, format?: 'text' | 'binary'): (value: string) => unknown {
  if (type === bigintOid && format !== 'binary') return Number;
  return pg.types.getTypeParser(type, format ?? 'text');
}

/** Returns only the error code (28P01, 3D000, ECONNREFUSED), because PostgreSQL's message may include the user name. */
function codeOf(error: unknown): string {
  if (error instanceof Error && 'code' in error && typeof error.code === 'string') return error.code;
  return error instanceof Error && error.message.includes('timeout')
    ? storeMessages.timedOut()
    : storeMessages.unknownError();
}
