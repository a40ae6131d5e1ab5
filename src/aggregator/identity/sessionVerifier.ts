import { Emitter } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { Poller } from '../../base/poller.ts';
import { untilTick } from '../../base/sharedTick.ts';
import type { SessionClient } from '../../contract/access/accessRoutes.ts';
import { hashKey } from '../store/accounts/keyFormat.ts';
import type { StoreChanges } from '../store/changes/storeChanges.ts';
import { StoreReader, untilChanged } from '../store/changes/storeReader.ts';
import type { SessionRow } from '../store/database/schema.ts';
import type { KeyIdentity } from './apiKeys.ts';
import { SessionConfirmer, type SessionConfirmerOptions } from './sessionConfirmer.ts';

export interface SessionVerifierOptions extends SessionConfirmerOptions {
  /** Without it, the sessions are polled. */
  readonly changes?: StoreChanges | undefined;
  /** Whether a session has an open stream or console in this process. */
  readonly isConnected: (sessionId: string) => boolean;
}

/** `unconfirmed` means that the session has not ended, but the provider has been unreachable for too long. */
export type SessionVerdict = KeyIdentity | 'unconfirmed' | null;

/** A session that is being used in this process. Its times are on the monotonic clock. */
interface ActiveSession {
  readonly token: string;
  row: SessionRow;
  isEnded: boolean;
  /** The access with which its streams were opened, serialized. */
  access: string | null;
  confirmation: Promise<void> | null;
  retryAtMs: number;
}

const checkIntervalMs = 2_000;
const usageIntervalMs = 60_000;
const retryIntervalMs = 10_000;

/**
 * Authenticates session tokens, and keeps checking the sessions that are in use. As with keys, reads use a cache that
 * lags the store by up to two seconds, and writes check the store.
 *
 * A session belongs to a key or a person. Streams and consoles belong to the session, but runs and the journal refer
 * to its owner.
 */
export class SessionVerifier implements Disposable {
  readonly #options: SessionVerifierOptions;
  readonly #confirmer: SessionConfirmer;
  readonly #byDigest = new Map<string, ActiveSession>();
  readonly #revoked = new Emitter<string>();
  readonly #reader: StoreReader;
  /** Separate from the reader, so that a store that hangs cannot delay an expiry. */
  readonly #poller: Poller;
  readonly #endSubscription: Disposable;

  /** Fires with the ID of a session that has ended or whose access has changed. */
  readonly onDidRevoke = this.#revoked.event;

  constructor(options: SessionVerifierOptions) {
    this.#options = options;
    this.#confirmer = new SessionConfirmer(options);
    this.#endSubscription = options.sessions.onDidEnd((id) => this.#markEnded(id));
    const { changes, clock, logger } = options;
    const logFailure = (error: unknown): number => {
      logger.debug('could not check the sessions', { error });
      return 0;
    };
    this.#poller = new Poller(clock, async () => {
      await this.#checkAll().catch(logFailure);
      return untilTick(clock, checkIntervalMs);
    });
    const read = async (): Promise<number> => {
      await this.#reload([...this.#byDigest.values()]);
      if (this.#byDigest.size > 0) void this.#poller.pollNow();
      // The sessions that wait for the store change without a write to it.
      return options.sessions.store.unsaved.length > 0 ? 0 : untilChanged;
    };
    this.#reader = new StoreReader({
      changes,
      tables: ['sessions'],
      clock,
      intervalMs: checkIntervalMs,
      read: () => read().catch(logFailure),
    });
  }

  /** Checks a token. A browser's token is valid only in its cookie, and an editor's only in the key header. */
  async verify(token: string, client: SessionClient, bypassCache: boolean): Promise<SessionVerdict> {
    const cached = this.#byDigest.get(hashKey(token));
    if (cached !== undefined && bypassCache) await this.#reload([cached]);
    const session = cached ?? (await this.#load(token));
    if (session?.row.client !== client) return null;
    const verdict = await this.#evaluate(session, bypassCache);
    if (verdict === null) return null;
    this.#recordUse(session);
    if (verdict !== 'unconfirmed') return verdict;
    await session.confirmation;
    return this.#evaluate(session, bypassCache);
  }

  /** Returns the session of a token, even if it has expired. One that is in use is found while the store is down. */
  async find(token: string): Promise<SessionRow | null> {
    const cached = this.#byDigest.get(hashKey(token));
    if (cached === undefined) return this.#options.sessions.find(token);
    return cached.isEnded ? null : cached.row;
  }

  /** Applies changes in the store immediately. Call it after deleting sessions there. */
  async refresh(): Promise<void> {
    await this.#reader.refresh();
    await this.#poller.pollNow();
  }

  dispose(): void {
    this.#reader.dispose();
    this.#poller.dispose();
    this.#endSubscription.dispose();
    this.#revoked.dispose();
  }

  #markEnded(id: string): void {
    for (const session of this.#byDigest.values()) {
      if (session.row.id !== id) continue;
      session.isEnded = true;
      this.#publish(session, null);
    }
  }

  async #load(token: string): Promise<ActiveSession | null> {
    const row = await this.#options.sessions.find(token);
    if (row === null) return null;
    const nowMs = this.#options.clock.monotonicMs();
    const session = this.#byDigest.get(row.digest) ?? {
      token,
      row,
      isEnded: false,
      access: null,
      confirmation: null,
      retryAtMs: nowMs,
    };
    this.#byDigest.set(row.digest, session);
    if (!this.#poller.isStarted) this.#poller.start(checkIntervalMs);
    // The reader may have missed a change since the row was read.
    this.#reader.invalidate();
    return session;
  }

  async #reload(active: readonly ActiveSession[]): Promise<void> {
    const rows = await this.#options.sessions.store.list(active.map(({ row }) => row.id));
    const byDigest = new Map(rows.map((row) => [row.digest, row]));
    for (const session of active) {
      const row = byDigest.get(session.row.digest);
      if (row === undefined) session.isEnded = true;
      // Overlapping reads can finish in any order.
      else if (row.confirmed_at_ms >= session.row.confirmed_at_ms || this.#confirmer.isOverdue(session.row))
        session.row = row;
    }
  }

  async #checkAll(): Promise<void> {
    const { isConnected, sessions, clock } = this.#options;
    await Promise.all(
      [...this.#byDigest].map(async ([digest, session]) => {
        const verdict = await this.#evaluate(session, false).catch(() => this.#publish(session, null));
        // An idle session stays in memory, because a store that fails could not return it.
        if (verdict !== null && isConnected(session.row.id)) this.#recordUse(session);
        if (session.isEnded || sessions.expiryOf(session.row) <= clock.now()) this.#byDigest.delete(digest);
      }),
    );
  }

  async #evaluate(session: ActiveSession, bypassCache: boolean): Promise<SessionVerdict> {
    const { sessions } = this.#options;
    const { row, token } = session;
    const identity = await sessions.identityOf(row, bypassCache);
    const isFromOtherProvider =
      row.person_id !== null && !sessions.provider?.unseal(row.sealed_tokens, token);
    if (identity === null || session.isEnded || isFromOtherProvider) return this.#publish(session, null);
    return this.#publish(session, this.#confirmer.isOverdue(row) ? 'unconfirmed' : identity);
  }

  /** Ends the streams and consoles of a session if its access is no longer the one that they were opened with. */
  #publish(session: ActiveSession, verdict: SessionVerdict): SessionVerdict {
    const before = session.access;
    session.access =
      verdict === null || verdict === 'unconfirmed'
        ? null
        : JSON.stringify([verdict.actor, verdict.permissions, verdict.clusters, verdict.grants]);
    if (before !== null && before !== session.access) this.#revoked.fire(session.row.id);
    return verdict;
  }

  /** Postpones the idle expiry and starts a confirmation, each when it is due. Neither delays the request. */
  #recordUse(session: ActiveSession): void {
    const { sessions, clock, logger } = this.#options;
    const { row, token } = session;
    const logFailure = (error: unknown): void => logger.debug('could not update a session', { error });
    if (clock.now() - row.last_used_at_ms >= usageIntervalMs) {
      const change = { last_used_at_ms: clock.now() };
      session.row = { ...row, ...change };
      sessions.store.update(row, change).catch(logFailure);
    }
    if (!this.#confirmer.isDue(row) || clock.monotonicMs() < session.retryAtMs) return;
    session.confirmation ??= this.#confirmer
      .confirm(session.row, token)
      .then(() => this.#reload([session]))
      .catch(logFailure)
      .finally(() => {
        session.confirmation = null;
        session.retryAtMs = clock.monotonicMs() + retryIntervalMs;
      });
  }
}
