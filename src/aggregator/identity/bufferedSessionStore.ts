import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { Poller } from '../../base/poller.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import type { SessionStore } from '../store/accounts/sessionStore.ts';
import type { SessionRow } from '../store/database/schema.ts';

/** How long a caller waits for a store that hangs. */
const writeTimeoutMs = 4_000;
const retryIntervalMs = 2_000;

type Write = () => Promise<unknown>;

/**
 * A session store in which signing in with a key and signing out do not depend on the database. Both apply to this
 * process at once, and are written as soon as the database accepts them.
 */
export class BufferedSessionStore implements SessionStore, Disposable {
  readonly #store: SessionStore;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** The sessions that differ from the database, by ID. `null` is a session that has ended. */
  readonly #buffered = new Map<string, SessionRow | null>();
  /** The writes that remain for each session, in order. */
  readonly #writes = new Map<string, Write[]>();
  readonly #poller: Poller;

  constructor(store: SessionStore, clock: Clock, logger: Logger) {
    this.#store = store;
    this.#clock = clock;
    this.#logger = logger;
    this.#poller = new Poller(clock, () => this.#flush().then(() => retryIntervalMs));
  }

  /** The sessions that exist only in this process. */
  get unsaved(): SessionRow[] {
    return [...this.#buffered.values()].filter((row) => row !== null);
  }

  async list(ids?: readonly string[]): Promise<SessionRow[]> {
    const local = new Map(this.#buffered);
    const storedIds = ids?.filter((id) => !local.has(id));
    const stored = storedIds?.length === 0 ? [] : await this.#store.list(storedIds);
    const unsaved = [...local.values()].flatMap((row) =>
      row !== null && (ids?.includes(row.id) ?? true) ? [row] : [],
    );
    return [...stored.filter(({ id }) => !local.has(id)), ...unsaved];
  }

  insert(row: SessionRow): Promise<void> {
    return this.#store.insert(row);
  }

  async update(key: Pick<SessionRow, 'id' | 'digest'>, change: Partial<SessionRow>): Promise<boolean> {
    const row = this.#buffered.get(key.id);
    if (row === undefined) return this.#store.update(key, change);
    if (row?.digest !== key.digest) return false;
    this.#buffered.set(row.id, { ...row, ...change });
    return true;
  }

  async delete(ids: readonly string[]): Promise<void> {
    for (const id of ids) if (this.#buffered.has(id)) void this.deleteEventually(id, []);
    await this.#store.delete(ids);
  }

  /** Adds a session, and stores it after the other writes. Never rejects. */
  insertEventually(row: SessionRow, before: readonly Write[]): Promise<void> {
    const insert = () => this.#store.insert(this.#buffered.get(row.id) ?? row);
    return this.#enqueue(row.id, row, [...before, insert]);
  }

  /** Changes a session that has not ended, and stores its latest state when that is possible. Never rejects. */
  async updateEventually(known: SessionRow, change: Partial<SessionRow>): Promise<boolean> {
    if (this.#buffered.has(known.id)) return this.update(known, change);
    const write = () => this.#store.update(known, this.#buffered.get(known.id) ?? change);
    await this.#enqueue(known.id, { ...known, ...change }, [write]);
    return true;
  }

  /** Ends a session, and deletes it before the other writes. Never rejects. */
  deleteEventually(id: string, after: readonly Write[]): Promise<void> {
    return this.#enqueue(id, null, [() => this.#store.delete([id]), ...after]);
  }

  dispose(): void {
    this.#poller.dispose();
  }

  async #enqueue(id: string, row: SessionRow | null, writes: Write[]): Promise<void> {
    this.#buffered.set(id, row);
    this.#writes.set(id, writes);
    const flushed = this.#poller.pollNow();
    this.#poller.start();
    await waitWithTimeout(flushed, this.#clock, writeTimeoutMs);
  }

  async #flush(): Promise<void> {
    for (const [id, writes] of [...this.#writes]) {
      try {
        // A sign-out replaces the writes of its session, also while they are in progress.
        while (writes.length > 0 && this.#writes.get(id) === writes) {
          await writes[0]?.();
          writes.shift();
        }
        if (this.#writes.get(id) !== writes) continue;
        this.#writes.delete(id);
        this.#buffered.delete(id);
      } catch (error) {
        this.#logger.debug('could not store a change of a session', { session: id, error });
      }
    }
    if (this.#writes.size === 0) this.#poller.stop();
  }
}
