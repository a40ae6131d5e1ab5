import type { Clock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import type { ApiKeyVerifier, KeyIdentity } from './apiKeys.ts';
import { keyIdOf, matchesDigest } from './keyFormat.ts';
import { makerOf, makersOf } from './keyMakers.ts';
import { isUsable, type KeyRepository, type StoredKey } from './keyRepository.ts';

export interface KeyRingOptions {
  readonly keys: Pick<KeyRepository, 'list' | 'find' | 'noteUse'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How often changes by other processes are looked for, and how often uses are noted, milliseconds. */
const lookEveryMs = 2_000;
const noteEveryMs = 60_000;

/**
 * The keys of the store at hand. Reading requests are answered from memory, which follows the store within two seconds;
 * requests that change something look into the store itself, so that a revoked key is void there at once.
 */
export class KeyRing implements ApiKeyVerifier, Disposable {
  readonly #options: KeyRingOptions;
  readonly #known = new Map<string, StoredKey>();
  readonly #used = new Set<string>();
  readonly #expired = new Set<string>();
  readonly #revoked = new Emitter<string>();
  readonly #added = new Emitter<string>();
  #notedAtMs: number;
  /** The read of the store that is under way, and the one that begins after it for those who came meanwhile. */
  #reading: Promise<void> = Promise.resolve();
  #nextReading: Promise<void> | null = null;
  #timer: Disposable | null = null;
  #isDisposed = false;
  #isFailing = false;

  constructor(options: KeyRingOptions) {
    this.#options = options;
    this.#notedAtMs = options.clock.monotonicMs();
  }

  get isConfigured(): boolean {
    return this.#known.size > 0;
  }

  get onDidRevoke(): Event<string> {
    return this.#revoked.event;
  }

  /** Fires with the id of each new key, including keys that another process stored. */
  get onDidAdd(): Event<string> {
    return this.#added.event;
  }

  /** Reads the keys and follows them from now on. @throws when the store cannot be read. */
  async start(): Promise<void> {
    await this.refresh();
    this.#schedule();
  }

  async verify(presented: string, isFresh: boolean): Promise<KeyIdentity | null> {
    const id = keyIdOf(presented);
    const known = this.#known.get(id);
    if (known === undefined || !matchesDigest(presented, known.digest)) await this.#readAgain();
    else if (isFresh) {
      const now = await this.#options.keys.find(id);
      if (now !== null) this.#take(now);
    }
    const stored = this.#known.get(id);
    if (stored === undefined || !matchesDigest(presented, stored.digest)) return null;
    if (!isUsable(stored, this.#options.clock.now())) return null;
    this.#used.add(id);
    const { label, actor, permissions } = stored;
    const all = this.#known;
    return {
      id,
      label,
      actor,
      permissions,
      madeBy: makerOf(stored),
      get makers() {
        return makersOf(stored, all.values());
      },
    };
  }

  /** Takes over what the store holds now. Call it after a change, so that it counts at once. */
  async refresh(): Promise<void> {
    for (const stored of await this.#options.keys.list()) this.#take(stored);
  }

  /**
   * Reads the keys for whoever came with one that is not known here: another process may have made it a moment ago. One
   * read at a time answers all who wait, so that wrong keys do not cost the store a question each.
   */
  #readAgain(): Promise<void> {
    this.#nextReading ??= this.#reading.then(() => {
      this.#nextReading = null;
      const reading = this.refresh();
      this.#reading = reading.catch(() => undefined);
      return reading;
    });
    return this.#nextReading;
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#timer?.dispose();
    this.#revoked.dispose();
    this.#added.dispose();
  }

  #take(stored: StoredKey): void {
    const before = this.#known.get(stored.id);
    this.#known.set(stored.id, stored);
    if (before === undefined) this.#added.fire(stored.id);
    if (before === undefined || before.revokedAtMs !== null) return;
    if (stored.revokedAtMs !== null || stored.digest !== before.digest) this.#revoked.fire(stored.id);
  }

  #schedule(): void {
    if (this.#isDisposed) return;
    this.#timer = this.#options.clock.setTimeout(() => {
      void this.#round().finally(() => this.#schedule());
    }, lookEveryMs);
  }

  async #round(): Promise<void> {
    const { clock, keys, logger } = this.#options;
    this.#endExpired();
    try {
      await this.refresh();
      if (this.#used.size > 0 && clock.monotonicMs() - this.#notedAtMs >= noteEveryMs) {
        const used = [...this.#used];
        this.#used.clear();
        this.#notedAtMs = clock.monotonicMs();
        await keys.noteUse(used, clock.now());
      }
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing)
        logger.warn('the keys in the store cannot be read; known keys may go on reading', { error });
      this.#isFailing = true;
    }
  }

  /** A stream that is open when its key expires ends, too. */
  #endExpired(): void {
    const nowMs = this.#options.clock.now();
    for (const { id, expiresAtMs } of this.#known.values()) {
      if (expiresAtMs === null || expiresAtMs > nowMs) this.#expired.delete(id);
      else if (!this.#expired.has(id)) {
        this.#expired.add(id);
        this.#revoked.fire(id);
      }
    }
  }
}
