import { randomUUID } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import type { LeaseRepository } from './repositories/leaseRepository.ts';

const leaseMs = 60_000;
const renewIntervalMs = 10_000;
/** How much of the lease must remain when a write starts. A write can take this long. */
const writeMarginMs = 30_000;
const storeTimeoutMs = 5_000;

/** A lease in the store that is renewed until it is released or lost. */
export class RenewedLease {
  readonly #name: string;
  readonly #leases: LeaseRepository;
  readonly #clock: Clock;
  readonly #owner = randomUUID();
  /** On the monotonic clock. */
  #expiresAtMs: number;
  #hasEnded = false;
  #renewal: Promise<void> | null = null;
  #timer: Disposable | null = null;

  private constructor(name: string, leases: LeaseRepository, clock: Clock) {
    this.#name = name;
    this.#leases = leases;
    this.#clock = clock;
    this.#expiresAtMs = clock.monotonicMs() + leaseMs;
  }

  /** Returns `null` if another owner holds the lease. Rejects if the store fails. */
  static async tryAcquire(name: string, leases: LeaseRepository, clock: Clock): Promise<RenewedLease | null> {
    const lease = new RenewedLease(name, leases, clock);
    if (!(await leases.claim(name, lease.#owner, leaseMs))) return null;
    lease.#scheduleRenewal();
    return lease;
  }

  /** Renews the lease, and returns whether it will outlast a write that starts now. */
  async confirm(): Promise<boolean> {
    await waitWithTimeout(this.#renew(), this.#clock, storeTimeoutMs);
    return !this.#hasEnded && this.#expiresAtMs - this.#clock.monotonicMs() >= writeMarginMs;
  }

  /** Never rejects. If the store fails, the lease expires by itself. */
  async release(): Promise<void> {
    this.#hasEnded = true;
    this.#timer?.dispose();
    // A renewal that arrived after the release would claim the lease again.
    const released = Promise.resolve(this.#renewal).then(() => this.#leases.release(this.#name, this.#owner));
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
      .claim(this.#name, this.#owner, leaseMs)
      .then((isHeld) => {
        // After a gap, another owner may have changed what this one has read.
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
