import type { Clock } from '../../../base/clock.ts';
import { RenewedLease } from '../../store/renewedLease.ts';
import type { LeaseRepository } from '../../store/repositories/leaseRepository.ts';
import { netboxSyncMessages } from '../netboxSyncMessages.ts';
import { tryAcquireLockFile } from './syncLockFile.ts';

/** The exclusive right to sync a NetBox. */
export interface SyncLock {
  /** Rejects if the lock was lost. Call it before every write. */
  confirm(): Promise<void>;
  /** Never rejects, and may be called repeatedly. */
  release(): Promise<void>;
}

/**
 * Lets one sync at a time write to NetBox, through a lease in the store or, without a store, a lock file. NetBox does
 * not enforce unique MAC addresses, so concurrent syncs would create duplicates.
 */
export class SyncLocks {
  readonly #leases: LeaseRepository | null;
  readonly #clock: Clock;
  readonly #held = new Set<SyncLock>();
  #isDisposed = false;

  constructor(leases: LeaseRepository | null, clock: Clock) {
    this.#leases = leases;
    this.#clock = clock;
  }

  /** Returns `null` if another sync is running, or after disposal. Rejects if the store fails. */
  async tryAcquire(netboxUrl: string): Promise<SyncLock | null> {
    const acquired = this.#isDisposed ? null : await this.#acquire(netboxUrl);
    if (acquired === null || this.#isDisposed) {
      await acquired?.release();
      return null;
    }
    let released: Promise<void> | undefined;
    const lock: SyncLock = {
      async confirm() {
        if (!(await acquired.confirm())) throw new Error(netboxSyncMessages.leaseLost());
      },
      release: () => {
        released ??= acquired.release().finally(() => this.#held.delete(lock));
        return released;
      },
    };
    this.#held.add(lock);
    return lock;
  }

  /** Releases all locks. Wait for it before closing the store, or the next sync must wait for the lease to expire. */
  async dispose(): Promise<void> {
    this.#isDisposed = true;
    await Promise.all([...this.#held].map((lock) => lock.release()));
  }

  async #acquire(netboxUrl: string): Promise<Pick<RenewedLease, 'confirm' | 'release'> | null> {
    // The name has no URL, because two aggregators may reach the same NetBox at different addresses.
    if (this.#leases !== null) return RenewedLease.tryAcquire('netbox-sync', this.#leases, this.#clock);
    const file = tryAcquireLockFile(netboxUrl, this.#clock);
    return file && { confirm: () => Promise.resolve(true), release: async () => file.dispose() };
  }
}
