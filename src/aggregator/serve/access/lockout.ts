import type { Clock } from '../../../base/clock.ts';

const threshold = 5;
const windowMs = 300_000;
const maxAddresses = 10_000;

/**
 * Counts invalid and missing API keys per client. Five failures within 300s of the first lock the client out until
 * that window ends. Attempts during the lockout do not extend it.
 */
export class Lockout {
  readonly #clock: Clock;
  readonly #failures = new Map<string, { count: number; readonly firstMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the remaining lockout in whole seconds, or `null` if the client is not locked out. */
  remainingLockoutSeconds(address: string): number | null {
    const failures = this.#current(address);
    if (failures === undefined || failures.count < threshold) return null;
    return Math.max(1, Math.ceil((failures.firstMs + windowMs - this.#clock.monotonicMs()) / 1000));
  }

  /** Counts a failure and returns the number of remaining attempts. */
  recordFailure(address: string): number {
    const failures = this.#current(address) ?? { count: 0, firstMs: this.#clock.monotonicMs() };
    failures.count += 1;
    this.#failures.set(address, failures);
    if (this.#failures.size > maxAddresses) {
      const first = this.#failures.keys().next();
      if (first.done !== true) this.#failures.delete(first.value);
    }
    return Math.max(0, threshold - failures.count);
  }

  /** A valid key resets the count but not an active lockout, which other clients at the same address may have caused. */
  recordSuccess(address: string): void {
    if (this.remainingLockoutSeconds(address) === null) this.#failures.delete(address);
  }

  #current(address: string): { count: number; readonly firstMs: number } | undefined {
    const failures = this.#failures.get(address);
    if (failures === undefined || this.#clock.monotonicMs() - failures.firstMs < windowMs) return failures;
    this.#failures.delete(address);
    return undefined;
  }
}
