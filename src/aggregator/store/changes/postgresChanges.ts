import { randomBytes } from 'node:crypto';
import { type Kysely, sql } from 'kysely';
import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { tickMs } from '../../../base/sharedTick.ts';
import type { StoreSchema } from '../database/schema.ts';
import { type ChangeSource, type ReportChanges, watchedTables } from './storeChanges.ts';

/** A connection that has subscribed to channels with `LISTEN`. */
export interface Listener {
  /** Never rejects. */
  close(): Promise<void>;
}

export interface ListenerEvents {
  onNotification(channel: string, payload: string): void;
  /** Called at least once when the connection ends. */
  onEnd(): void;
}

export interface PostgresChangesOptions {
  readonly db: Kysely<StoreSchema>;
  /** Resolves to `null` if the connection is known to deliver nothing. */
  readonly listen: (channels: readonly string[], events: ListenerEvents) => Promise<Listener | null>;
  readonly report: ReportChanges;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The channel on which the triggers send the names of their tables. */
const changeChannel = 'proxbox_changes';

const echoIntervalMs = 5_000;
/** How long a test notification may take before the tables are polled. The next tick is the first to check it. */
const echoTimeoutMs = tickMs / 2;
/** How long a connection may deliver nothing before it is replaced. It doubles, because the next one may be no better. */
const firstSilenceLimitMs = 15_000;
const maxSilenceLimitMs = 60 * 60_000;

/**
 * Finds changes through `LISTEN`. A connection can be lost without an error, and a proxy can accept `LISTEN` but
 * deliver nothing. So the connection counts only while it receives the test notifications that this process
 * sends through another one. Otherwise, every tick reports all tables.
 */
export class PostgresChanges implements ChangeSource {
  readonly isShared = true;
  readonly #options: PostgresChangesOptions;
  readonly #echoChannel = `proxbox_echo_${randomBytes(8).toString('hex')}`;
  #listener: Listener | null = null;
  #connecting: Promise<void> | null = null;
  #isDelivering = false;
  #isSendingEcho = false;
  /** When the oldest test notification that has not arrived was sent. All times are monotonic. */
  #awaitedSinceMs: number | null = null;
  #nextEchoMs = Number.NEGATIVE_INFINITY;
  #silenceLimitMs = firstSilenceLimitMs;
  #nextConnectMs = Number.NEGATIVE_INFINITY;
  #hasLoggedPolling = false;
  #isClosed = false;

  constructor(options: PostgresChangesOptions) {
    this.#options = options;
  }

  /** Waits for no query, so that a server that hangs does not stop the polling. */
  async check(): Promise<void> {
    const { clock, report } = this.#options;
    const nowMs = clock.monotonicMs();
    const silentMs = nowMs - (this.#awaitedSinceMs ?? nowMs);
    if (silentMs >= echoTimeoutMs) this.#isDelivering = false;
    if (silentMs >= this.#silenceLimitMs) this.#replaceSilentListener();
    if (!this.#isDelivering) report(watchedTables);
    if (this.#listener !== null && nowMs >= this.#nextEchoMs) void this.#sendEcho();
    if (this.#listener !== null || nowMs < this.#nextConnectMs) return;
    this.#connecting ??= this.#connect().finally(() => {
      this.#connecting = null;
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#disconnect();
  }

  async #connect(): Promise<void> {
    const { listen, report, clock } = this.#options;
    let hasEnded = false;
    const listener: Listener | null | undefined = await listen([changeChannel, this.#echoChannel], {
      onNotification: (channel, table) => (channel === changeChannel ? report([table]) : this.#confirm()),
      onEnd: () => {
        hasEnded = true;
        if (this.#connecting === null && this.#listener === listener) void this.#disconnect();
      },
      // The pool logs an outage, and the next tick tries again.
    }).catch(() => undefined);
    if (listener === null) {
      this.#logPolling();
      this.#nextConnectMs = clock.monotonicMs() + maxSilenceLimitMs;
    }
    if (listener == null || hasEnded || this.#isClosed) return listener?.close();
    this.#listener = listener;
    void this.#sendEcho();
  }

  async #disconnect(): Promise<void> {
    const listener = this.#listener;
    this.#listener = null;
    this.#isDelivering = false;
    this.#awaitedSinceMs = null;
    await listener?.close();
  }

  #replaceSilentListener(): void {
    this.#logPolling();
    this.#silenceLimitMs = Math.min(2 * this.#silenceLimitMs, maxSilenceLimitMs);
    void this.#disconnect();
  }

  #logPolling(): void {
    if (!this.#hasLoggedPolling)
      this.#options.logger.info(
        'the connection to PostgreSQL delivers no notifications, so the store is polled',
      );
    this.#hasLoggedPolling = true;
  }

  async #sendEcho(): Promise<void> {
    const { db, clock } = this.#options;
    this.#awaitedSinceMs ??= clock.monotonicMs();
    if (this.#isSendingEcho) return;
    this.#isSendingEcho = true;
    this.#nextEchoMs = clock.monotonicMs() + echoIntervalMs;
    await sql`select pg_notify(${this.#echoChannel}, '')`.execute(db).catch(() => undefined);
    this.#isSendingEcho = false;
  }

  #confirm(): void {
    if (this.#listener === null) return;
    this.#awaitedSinceMs = null;
    this.#silenceLimitMs = firstSilenceLimitMs;
    this.#hasLoggedPolling = false;
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    // A change since the last tick may have been missed.
    this.#options.report(watchedTables);
  }
}
