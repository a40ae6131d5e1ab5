import { randomBytes } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import type { StoreState } from '../../contract/http/metaRoutes.ts';
import { IntegrityMonitor } from './integrityMonitor.ts';
import { isStoreMissing } from './missingStore.ts';
import type { Store } from './store.ts';
import { isStoreUnreachable } from './storeUnreachableError.ts';

/** Checks whether the database accepts writes. */

/**
 * How long a probe result is cached. `/health` requires no key, so callers must not be able to cause a write per
 * request.
 */
const maxAgeMs = 5_000;
/** The probe timeout. It is below the five seconds that the NetBox plugin waits for `/health`. */
const defaultTimeoutMs = 3_000;

/** The longest time between real writes while nothing suggests a failure, such as a failed write of another service. */
const maxIdleAgeMs = 5 * 60_000;

const smallProbeBytes = 8;
/**
 * The size of the probe after a failure. It must need new pages, because a full store can still overwrite a few bytes.
 */
const largeProbeBytes = 128 * 1024;

/** Checks whether the store is intact, and whether it accepts writes, by writing to it. */
export class StoreHealth {
  readonly #store: Pick<Store, 'db' | 'dialect' | 'changes' | 'hasWritableDisk'>;
  readonly #clock: Clock;
  readonly #integrity: IntegrityMonitor;
  #state: StoreState = 'ok';
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  /** Whether a query has failed since the last probe began. */
  #hasSeenFailure = false;
  #probing: Promise<void> | null = null;

  constructor(store: Store, clock: Clock, logger: Logger) {
    this.#integrity = new IntegrityMonitor(store, clock, logger);
    this.#store = store;
    this.#clock = clock;
    store.onDidFailQuery(() => {
      this.#hasSeenFailure = true;
    });
  }

  get isDamaged(): boolean {
    return this.#integrity.isDamaged;
  }

  /** Records that a request failed because of the store. The state stays unhealthy until a probe succeeds. */
  recordFailure(error: unknown): void {
    const isUnreachable = this.#store.dialect === 'postgres' && isStoreUnreachable(error);
    if (isStoreMissing(error)) this.#state = 'absent';
    else this.#state = isUnreachable ? 'unreachable' : 'unwritable';
  }

  /** Returns the state of the store as of the last five seconds. Never rejects. */
  check(timeoutMs = defaultTimeoutMs): Promise<StoreState> {
    return this.#check(timeoutMs, maxAgeMs);
  }

  async #check(timeoutMs: number, allowedAgeMs: number): Promise<StoreState> {
    if (this.#clock.monotonicMs() - this.#checkedAtMs >= allowedAgeMs)
      this.#probing ??= this.#probe().finally(() => {
        this.#checkedAtMs = this.#clock.monotonicMs();
        this.#probing = null;
      });
    const probing = this.#probing;
    await waitWithTimeout(Promise.all([probing, this.#integrity.checkIfDue()]), this.#clock, timeoutMs);
    if (this.#integrity.isDamaged) return 'damaged';
    return probing !== null && this.#probing === probing ? 'unreachable' : this.#state;
  }

  /**
   * Like {@link check}, for a caller that repeats it every few seconds. A healthy SQLite store that no other process uses
   * is mostly checked without a write to the disk.
   */
  async monitor(timeoutMs: number): Promise<StoreState> {
    const store = this.#store;
    const ageMs = this.#clock.monotonicMs() - this.#checkedAtMs;
    const isHealthy =
      this.#state === 'ok' && !this.isDamaged && !this.#hasSeenFailure && this.#probing === null;
    // The writes also show other processes that they share the store.
    if (isHealthy && ageMs < maxIdleAgeMs && !store.changes.isShared && store.hasWritableDisk()) {
      let state: StoreState = 'unreachable';
      const rehearse = async (): Promise<void> => {
        await rehearseWrite(store.db).catch((error: unknown) => this.recordFailure(error));
        state = this.isDamaged ? 'damaged' : this.#state;
      };
      await waitWithTimeout(rehearse(), this.#clock, timeoutMs);
      return state;
    }
    return this.#check(timeoutMs, 0);
  }

  async #probe(): Promise<void> {
    this.#hasSeenFailure = false;
    try {
      if (this.#state !== 'ok') await writeProbe(this.#store.db, largeProbeBytes);
      await writeProbe(this.#store.db);
      this.#state = 'ok';
    } catch (error) {
      this.recordFailure(error);
    }
  }
}

/** Takes the write lock and updates the probe row. SQLite skips writing an equal value, so nothing reaches the disk. */
async function rehearseWrite(db: Store['db']): Promise<void> {
  await db
    .updateTable('write_probe')
    .set((eb) => ({ filler: eb.ref('filler') }))
    .execute();
}

/** Overwrites the probe row. @throws if the store does not accept writes. */
export async function writeProbe(db: Store['db'], bytes = smallProbeBytes): Promise<void> {
  // Random, because PostgreSQL compresses long values and SQLite skips writing equal ones.
  const filler = randomBytes(bytes).toString('base64');
  await db
    .insertInto('write_probe')
    .values({ id: 1, filler })
    .onConflict((conflict) => conflict.column('id').doUpdateSet({ filler }))
    .execute();
}
