import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { Poller } from '../../../base/poller.ts';
import { untilTick } from '../../../base/sharedTick.ts';
import { fallbackIntervalMs, type StoreChanges, type WatchedTable } from './storeChanges.ts';

/** The two ways to keep a copy of stored data current. Without `changes`, both poll. */

/** The result of a read that stays valid until a table changes. */
export const untilChanged = Number.POSITIVE_INFINITY;

export interface StoreReaderOptions {
  readonly changes: StoreChanges | undefined;
  readonly tables: readonly WatchedTable[];
  readonly clock: Clock;
  /** The time between reads while the tables keep changing, or a read fails. */
  readonly intervalMs: number;
  /** How long a change waits for further ones. Default: 0. */
  readonly delayMs?: number;
  /** Reads the tables, and resolves to how long the result stays valid without a change. A rejection counts as 0. */
  readonly read: () => Promise<number>;
}

/** Reads tables after they have changed, and when the time alone can change the result. */
export class StoreReader implements Disposable {
  readonly #options: StoreReaderOptions;
  readonly #poller: Poller;
  #subscription: Disposable | undefined;
  /** The timer of the read that a change has requested. */
  #timer: Disposable | null = null;
  #readAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: StoreReaderOptions) {
    this.#options = options;
    this.#poller = new Poller(options.clock, () => this.#read());
  }

  get isDisposed(): boolean {
    return this.#poller.isDisposed;
  }

  /** Reads now, and from then on whenever necessary. Never rejects. */
  refresh(): Promise<void> {
    const { changes, tables } = this.#options;
    if (!this.isDisposed) this.#subscription ??= changes?.watch(tables, () => this.#requestRead());
    const read = this.#poller.pollNow();
    this.#poller.start();
    return read;
  }

  /** Reads within one interval, and from then on whenever necessary. */
  invalidate(): void {
    const { clock, intervalMs } = this.#options;
    if (!this.isDisposed) this.#timer ??= clock.setTimeout(() => void this.refresh(), intervalMs);
  }

  dispose(): void {
    this.#poller.dispose();
    this.#subscription?.dispose();
    this.#timer?.dispose();
  }

  #requestRead(): void {
    if (this.#timer !== null) return;
    const { clock, intervalMs, delayMs = 0 } = this.#options;
    const waitMs = Math.max(delayMs, this.#readAtMs + intervalMs - clock.monotonicMs());
    if (waitMs === 0) void this.#poller.pollNow();
    else this.#timer = clock.setTimeout(() => void this.#poller.pollNow(), waitMs);
  }

  async #read(): Promise<number> {
    const { changes, clock, intervalMs, read } = this.#options;
    this.#timer?.dispose();
    this.#timer = null;
    this.#readAtMs = clock.monotonicMs();
    const validMs = await read().catch(() => 0);
    if (changes === undefined || validMs <= intervalMs) return untilTick(clock, intervalMs);
    // The fallback reports a change before this limit is reached.
    return Math.min(validMs, 2 * fallbackIntervalMs);
  }
}

/** Returns a function that repeats the result of a read until one of its tables changes. A failure is not repeated. */
export function cacheUntilChanged<T>(
  changes: StoreChanges | undefined,
  tables: readonly WatchedTable[],
  read: () => Promise<T>,
): () => Promise<T> {
  if (changes === undefined) return read;
  let cached: { readonly version: number; readonly value: T } | null = null;
  return async () => {
    const version = changes.versionOf(tables);
    if (cached?.version === version) return cached.value;
    const value = await read();
    cached = { version, value };
    return value;
  };
}
