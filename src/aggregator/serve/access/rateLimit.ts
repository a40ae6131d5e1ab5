import type { Clock } from '../../../base/clock.ts';

/** Limits the number of requests per client and minute. */

const windowMs = 60_000;

/** The maximum number of tracked clients. The least recently seen one is evicted. */
const maxAddresses = 10_000;

/** Limits the requests per client in a sliding one-minute window. Rejected requests are not counted. */
export class RateLimit {
  /** The limit, which a reload can change. */
  perMinute: number;
  readonly #clock: Clock;
  /** The request times of each client, oldest first. Clients are ordered by their latest request. */
  readonly #times = new Map<string, number[]>();

  constructor(clock: Clock, perMinute: number) {
    this.#clock = clock;
    this.perMinute = perMinute;
  }

  /** Counts a request. Returns `null` if it is allowed, otherwise the seconds until the next one will be. */
  take(address: string): number | null {
    const now = this.#clock.monotonicMs();
    const times = (this.#times.get(address) ?? []).filter((time) => time > now - windowMs);
    const oldest = times[0];
    const isFull = times.length >= this.perMinute;
    if (!isFull) times.push(now);
    this.#times.delete(address);
    this.#times.set(address, times);
    if (this.#times.size > maxAddresses) this.#evictOldest();
    if (!isFull || oldest === undefined) return null;
    return Math.max(1, Math.ceil((oldest + windowMs - now) / 1000));
  }

  #evictOldest(): void {
    const first = this.#times.keys().next();
    if (first.done !== true) this.#times.delete(first.value);
  }
}
