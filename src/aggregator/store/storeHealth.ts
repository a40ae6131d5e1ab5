import { randomBytes } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import type { StoreState } from '../../contract/http/metaRoutes.ts';
import { IntegrityMonitor } from './integrityMonitor.ts';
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

const smallProbeBytes = 8;
/**
 * The size of the probe after a failure. It must need new pages, because a full store can still overwrite a few bytes.
 */
const largeProbeBytes = 128 * 1024;

/** Checks whether the store is intact, and whether it accepts writes, by writing to it. */
export class StoreHealth {
  readonly #store: Pick<Store, 'db' | 'dialect'>;
  readonly #clock: Clock;
  readonly #integrity: IntegrityMonitor;
  #state: StoreState = 'ok';
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  #probing: Promise<void> | null = null;

  constructor(store: Store, clock: Clock, logger: Logger) {
    this.#integrity = new IntegrityMonitor(store, clock, logger);
    this.#store = store;
    this.#clock = clock;
  }

  get isDamaged(): boolean {
    return this.#integrity.isDamaged;
  }

  /** Records that a request failed because of the store. The state stays unhealthy until a probe succeeds. */
  recordFailure(error: unknown): void {
    this.#state =
      this.#store.dialect === 'postgres' && isStoreUnreachable(error) ? 'unreachable' : 'unwritable';
  }

  /** Returns the state of the store as of the last five seconds. Never rejects. */
  async check(timeoutMs = defaultTimeoutMs): Promise<StoreState> {
    if (this.#clock.monotonicMs() - this.#checkedAtMs >= maxAgeMs)
      this.#probing ??= this.#probe().finally(() => {
        this.#checkedAtMs = this.#clock.monotonicMs();
        this.#probing = null;
      });
    const probing = this.#probing;
    await waitWithTimeout(Promise.all([probing, this.#integrity.checkIfDue()]), this.#clock, timeoutMs);
    if (this.#integrity.isDamaged) return 'damaged';
    return probing !== null && this.#probing === probing ? 'unreachable' : this.#state;
  }

  async #probe(): Promise<void> {
    try {
      if (this.#state !== 'ok') await writeProbe(this.#store.db, largeProbeBytes);
      await writeProbe(this.#store.db);
      this.#state = 'ok';
    } catch (error) {
      this.recordFailure(error);
    }
  }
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
