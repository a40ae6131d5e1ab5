import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { LeaseRepository } from '../../store/repositories/leaseRepository.ts';
import { netboxSyncMessages } from '../netboxSyncMessages.ts';

/** The name has no URL, because two aggregators may reach the same NetBox at different addresses. */
const leaseName = 'netbox-sync';
const leaseMs = 60_000;
const renewIntervalMs = 10_000;
/** How much of the lease must remain when a write starts. A batch can take NetBox this long. */
const writeMarginMs = 30_000;
const storeTimeoutMs = 5_000;

/** The store's lease for one NetBox sync. It is renewed until it is released or lost. */
export class SyncLease {
  readonly #leases: LeaseRepository;
  readonly #clock: Clock;
  readonly #owner = randomUUID();
  /** On the monotonic clock. */
  #expiresAtMs: number;
  #hasEnded = false;
  #renewal: Promise<void> | null = null;
  #timer: Disposable | null = null;

  private constructor(leases: LeaseRepository, clock: Clock) {
    this.#leases = leases;
    this.#clock = clock;
    this.#expiresAtMs = clock.monotonicMs() + leaseMs;
  }

  /** Returns `null` if another sync holds the lease. Rejects if the store fails. */
  static async tryAcquire(leases: LeaseRepository, clock: Clock): Promise<SyncLease | null> {
    const lease = new SyncLease(leases, clock);
    if (!(await leases.claim(leaseName, lease.#owner, leaseMs))) return null;
    lease.#scheduleRenewal();
    return lease;
  }

  /** Renews the lease, and rejects unless it will outlast a write that starts now. */
  async confirm(): Promise<void> {
    await waitWithTimeout(this.#renew(), this.#clock, storeTimeoutMs);
    if (this.#hasEnded || this.#expiresAtMs - this.#clock.monotonicMs() < writeMarginMs)
      throw new Error(netboxSyncMessages.leaseLost());
  }

  /** Never rejects. If the store fails, the lease expires by itself. */
  async release(): Promise<void> {
    this.#hasEnded = true;
    this.#timer?.dispose();
    // A renewal that arrived after the release would claim the lease again.
    const released = Promise.resolve(this.#renewal).then(() => this.#leases.release(leaseName, this.#owner));
    await waitWithTimeout(released, this.#clock, storeTimeoutMs).catch(() => undefined);
  }

  #scheduleRenewal(): void {
    if (this.#hasEnded) return;
    this.#timer = this.#clock.setTimeout(() => {
      void this.#renew().then(() => this.#scheduleRenewal());
    }, renewIntervalMs);
  }

  async #renew(): Promise<void> {
    if (this.#hasEnded) return;
    const sentAtMs = this.#clock.monotonicMs();
    this.#renewal ??= this.#leases
      .claim(leaseName, this.#owner, leaseMs)
      .then((isHeld) => {
        // After a gap, another sync may have written the changes that this one has planned.
        if (!isHeld || this.#clock.monotonicMs() >= this.#expiresAtMs) this.#hasEnded = true;
        else this.#expiresAtMs = sentAtMs + leaseMs;
      })
      // The lease stays valid during a short outage of the store.
      .catch(() => undefined)
      .finally(() => {
        this.#renewal = null;
      });
    await this.#renewal;
  }
}
