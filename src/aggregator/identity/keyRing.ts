import type { Clock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { Poller } from '../../base/poller.ts';
import { untilTick } from '../../base/sharedTick.ts';
import { keyIdOf, matchesDigest } from '../store/accounts/keyFormat.ts';
import { isUsable, type KeyRepository, keyStateOf, type StoredKey } from '../store/accounts/keyRepository.ts';
import type { StoreChanges } from '../store/changes/storeChanges.ts';
import { StoreReader, untilChanged } from '../store/changes/storeReader.ts';
import type { ApiKeyVerifier, KeyIdentity } from './apiKeys.ts';
import { issuerOf, traceIssuers } from './keyIssuers.ts';

/** An in-memory cache of the stored API keys, which authenticates requests. */

export interface KeyRingOptions {
  readonly keys: Pick<KeyRepository, 'list' | 'find' | 'recordUse'>;
  /** Without it, the keys are polled. */
  readonly changes?: StoreChanges;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How often keys are reloaded from the store at most, and how often their usage is written back. */
const refreshIntervalMs = 2_000;
const usageFlushIntervalMs = 60_000;

/**
 * An in-memory cache of the stored API keys. Read requests use the cache, which lags the store by up to two seconds.
 * Write requests check the store, so a revoked key is rejected immediately.
 */
export class KeyRing implements ApiKeyVerifier, Disposable {
  readonly #options: KeyRingOptions;
  readonly #keysById = new Map<string, StoredKey>();
  readonly #usedIds = new Set<string>();
  readonly #expiredIds = new Set<string>();
  readonly #revokeEmitter = new Emitter<string>();
  readonly #addEmitter = new Emitter<string>();
  #usageFlushedAtMs: number;
  /** The reload in progress, and the one queued after it for callers that arrived in the meantime. */
  #currentRead: Promise<void> = Promise.resolve();
  #queuedRead: Promise<void> | null = null;
  readonly #reader: StoreReader;
  /** Does what only the time causes. */
  readonly #poller: Poller;
  #isFailing = false;
  #isLoaded = false;

  constructor(options: KeyRingOptions) {
    this.#options = options;
    const { changes, clock } = options;
    this.#reader = new StoreReader({
      changes,
      tables: ['keys'],
      clock,
      intervalMs: refreshIntervalMs,
      read: () => this.#read(),
    });
    this.#poller = new Poller(clock, async () => {
      this.#revokeExpired();
      void this.#flushUsage();
      return untilTick(clock);
    });
    this.#usageFlushedAtMs = options.clock.monotonicMs();
  }

  /** Also true until the keys have been read, so that a failed store never allows bootstrapping. */
  get isConfigured(): boolean {
    return !this.#isLoaded || this.#keysById.size > 0;
  }

  /** The cached keys, including revoked ones. */
  get keys(): Iterable<StoredKey> {
    return this.#keysById.values();
  }

  get onDidRevoke(): Event<string> {
    return this.#revokeEmitter.event;
  }

  /** Fires with the ID of each new key, including keys that another process stored. */
  get onDidAdd(): Event<string> {
    return this.#addEmitter.event;
  }

  /** Loads the keys and reloads them after each change. No key is accepted before it was read. */
  async start(): Promise<void> {
    await this.#reader.refresh();
    this.#poller.start(untilTick(this.#options.clock));
  }

  async verify(presented: string, bypassCache: boolean): Promise<KeyIdentity | null> {
    const id = keyIdOf(presented);
    const known = this.#keysById.get(id);
    if (known === undefined || !matchesDigest(presented, known.digest)) await this.#reload();
    else if (bypassCache) {
      const current = await this.#options.keys.find(id);
      if (current !== null) this.#update(current);
    }
    const stored = this.#keysById.get(id);
    if (stored === undefined || !matchesDigest(presented, stored.digest)) return null;
    const identity = this.#identityOf(stored);
    if (identity !== null) this.#usedIds.add(id);
    return identity;
  }

  isSuspended(presented: string): boolean {
    const stored = this.#keysById.get(keyIdOf(presented));
    return (
      stored !== undefined &&
      matchesDigest(presented, stored.digest) &&
      keyStateOf(stored, this.#options.clock.now()) === 'suspended'
    );
  }

  async findByDigest(digest: string, bypassCache: boolean): Promise<KeyIdentity | null> {
    const find = () => [...this.#keysById.values()].find((key) => key.digest === digest);
    if (bypassCache || find() === undefined) await this.#reload();
    const stored = find();
    return stored === undefined ? null : this.#identityOf(stored);
  }

  #identityOf(stored: StoredKey): KeyIdentity | null {
    if (!isUsable(stored, this.#options.clock.now())) return null;
    const { id, label, actor, permissions, clusters } = stored;
    const all = this.#keysById;
    return {
      id,
      label,
      actor,
      permissions,
      clusters,
      issuedBy: issuerOf(stored),
      get issuers() {
        return traceIssuers(stored, all.values());
      },
    };
  }

  /** Reloads the keys. Call it after a change, so that the change applies immediately. */
  async refresh(): Promise<void> {
    for (const stored of await this.#options.keys.list()) this.#update(stored);
    this.#isLoaded = true;
  }

  /**
   * Reloads the keys after a cache miss, because another process may have just created the key. Waiting callers share
   * one reload, so invalid keys do not cause one query each.
   */
  #reload(): Promise<void> {
    this.#queuedRead ??= this.#currentRead.then(() => {
      this.#queuedRead = null;
      const read = this.refresh();
      this.#currentRead = read.catch(() => undefined);
      return read;
    });
    return this.#queuedRead;
  }

  dispose(): void {
    this.#reader.dispose();
    this.#poller.dispose();
    this.#revokeEmitter.dispose();
    this.#addEmitter.dispose();
  }

  #update(stored: StoredKey): void {
    const before = this.#keysById.get(stored.id);
    // Overlapping reads can finish in any order, and the store may fail before the next one.
    if (before !== undefined && before.revokedAtMs !== null) return;
    this.#keysById.set(stored.id, stored);
    if (before === undefined) this.#addEmitter.fire(stored.id);
    else if (stored.revokedAtMs !== null || stored.digest !== before.digest)
      this.#revokeEmitter.fire(stored.id);
  }

  async #read(): Promise<number> {
    try {
      await this.refresh();
      this.#isFailing = false;
      return untilChanged;
    } catch (error) {
      if (!this.#isFailing)
        this.#options.logger.warn('could not reload the API keys; cached keys remain valid for reads', {
          error,
        });
      this.#isFailing = true;
      return 0;
    }
  }

  async #flushUsage(): Promise<void> {
    const { clock, keys, logger } = this.#options;
    const isDue = clock.monotonicMs() - this.#usageFlushedAtMs >= usageFlushIntervalMs;
    if (this.#usedIds.size === 0 || !isDue || this.#isFailing) return;
    const used = [...this.#usedIds];
    this.#usedIds.clear();
    this.#usageFlushedAtMs = clock.monotonicMs();
    await keys
      .recordUse(used, clock.now())
      .catch((error: unknown) => logger.warn('could not record the use of API keys', { error }));
  }

  /** Reports expired keys as revoked, so that their open streams are closed. */
  #revokeExpired(): void {
    const nowMs = this.#options.clock.now();
    for (const { id, expiresAtMs } of this.#keysById.values()) {
      if (expiresAtMs === null || expiresAtMs > nowMs) this.#expiredIds.delete(id);
      else if (!this.#expiredIds.has(id)) {
        this.#expiredIds.add(id);
        this.#revokeEmitter.fire(id);
      }
    }
  }
}
