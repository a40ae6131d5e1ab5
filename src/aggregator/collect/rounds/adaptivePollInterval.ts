import type { Clock } from '../../../base/clock.ts';

/** Lengthens the poll interval while the rounds themselves take too much time. */

export interface AdaptivePollIntervalOptions {
  readonly clock: Clock;
  /** The configured poll interval. */
  readonly intervalMs: number;
  /** Returns the CPU time in which the lists of all rounds so far were processed. */
  readonly roundsTimeMs: () => number;
  readonly clusterCount: () => number;
  readonly isLargeFleet: () => boolean;
}

/** The share of time that processing the lists may use. The network and the garbage collector need about as much again. */
const maxPollingShare = 0.4;

/** The share above which a large fleet is polled slightly less often, and the limits of that interval. */
const largeFleetShare = 0.1;
const largeFleetFactor = 1.4;
/** Proxmox updates the status of guests and HA resources this often. */
const proxmoxUpdateMs = 10_000;

/** The longest period over which rounds are averaged, so that the interval shrinks again soon after an overload. */
const maxSampleMs = 15_000;

/** Each cluster is polled at least this often, regardless of load. */
const maxIntervalMs = 60_000;

/**
 * The poll interval for all clusters. It is the configured interval, or a longer one when the rounds would otherwise
 * saturate the process. Background reads, requests and uploads do not affect it. It adapts gradually.
 */
export class AdaptivePollInterval {
  readonly #options: AdaptivePollIntervalOptions;
  #intervalMs: number;
  #sample: { readonly atMs: number; readonly timeMs: number; roundCount: number };

  constructor(options: AdaptivePollIntervalOptions) {
    this.#options = options;
    this.#intervalMs = options.intervalMs;
    this.#sample = this.#startSample();
  }

  get intervalMs(): number {
    return this.#intervalMs;
  }

  /** Call this after each round. The interval changes at most once per interval, so that a sample covers many clusters. */
  recordRound(): void {
    const { clock, intervalMs, clusterCount, isLargeFleet } = this.#options;
    const last = this.#sample;
    last.roundCount += 1;
    if (clock.monotonicMs() - last.atMs < Math.min(this.#intervalMs, maxSampleMs)) return;
    this.#sample = this.#startSample();
    const workMs = ((this.#sample.timeMs - last.timeMs) / last.roundCount) * clusterCount();
    const intervalFor = (timeFraction: number): number => Math.ceil(workMs / timeFraction / 1_000) * 1_000;
    const neededMs = Math.max(
      intervalFor(maxPollingShare),
      isLargeFleet()
        ? Math.min(intervalFor(largeFleetShare), Math.round(largeFleetFactor * intervalMs), proxmoxUpdateMs)
        : 0,
    );
    // Grow by at most half, so that a brief spike does not slow everything down.
    const nextMs = neededMs > this.#intervalMs ? Math.min(neededMs, 1.5 * this.#intervalMs) : neededMs;
    this.#intervalMs = Math.min(Math.max(intervalMs, nextMs), Math.max(intervalMs, maxIntervalMs));
  }

  #startSample() {
    return { atMs: this.#options.clock.monotonicMs(), timeMs: this.#options.roundsTimeMs(), roundCount: 0 };
  }
}
