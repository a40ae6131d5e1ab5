import type { Clock } from '../../../base/clock.ts';

/** Lengthens the poll interval while the aggregator is under load. */

export interface AdaptivePollIntervalOptions {
  readonly clock: Clock;
  /** The configured poll interval. */
  readonly intervalMs: number;
  /** Returns the total CPU time of this process. If `null`, the interval never changes. */
  readonly cpuTimeMs: (() => number) | null;
  readonly isLargeFleet?: () => boolean;
  /** Returns the total size of the uploads that this process has passed on. */
  readonly uploadedBytes?: (() => number) | undefined;
}

/** The share of time that polling may use. The rest is reserved for requests. */
const maxPollingShare = 0.6;

/**
 * The share of time above which a large fleet is polled less often. The interval grows to at most twice the configured
 * one, and not beyond the 10s at which Proxmox updates the status of guests and HA resources.
 */
const largeFleetShare = 0.2;
const proxmoxUpdateMs = 10_000;

/** The longest period over which the load is measured, so that the interval shrinks again soon after an overload. */
const maxSampleMs = 15_000;

/** Each cluster is polled at least this often, regardless of load. */
const maxIntervalMs = 60_000;

/**
 * The poll interval for all clusters. It is the configured interval, or a longer one when polling would otherwise
 * saturate the process. It adapts gradually.
 */
export class AdaptivePollInterval {
  readonly #options: AdaptivePollIntervalOptions;
  #intervalMs: number;
  #sampledAtMs: number;
  #cpuTimeMs: number;
  #load = 0;
  #uploadedBytes = 0;

  constructor(options: AdaptivePollIntervalOptions) {
    this.#options = options;
    this.#intervalMs = options.intervalMs;
    this.#sampledAtMs = options.clock.monotonicMs();
    this.#cpuTimeMs = options.cpuTimeMs?.() ?? 0;
  }

  get intervalMs(): number {
    return this.#intervalMs;
  }

  /** The recent CPU load of this process, where 1 is one core. 0 if it is unknown. */
  get load(): number {
    return this.#load;
  }

  /** Call this regularly. It samples the load once per poll interval, so that a sample covers every cluster. */
  update(): void {
    const { clock, intervalMs, cpuTimeMs, isLargeFleet } = this.#options;
    if (cpuTimeMs === null) return;
    const elapsedMs = clock.monotonicMs() - this.#sampledAtMs;
    if (elapsedMs < Math.min(this.#intervalMs, maxSampleMs)) return;
    const currentCpuTimeMs = cpuTimeMs();
    const load = (currentCpuTimeMs - this.#cpuTimeMs) / elapsedMs;
    const uploadedBytes = this.#options.uploadedBytes?.() ?? 0;
    // A fast upload uses all the time that polling leaves, so it would lengthen the interval to its maximum.
    const isUploading = uploadedBytes > this.#uploadedBytes;
    this.#uploadedBytes = uploadedBytes;
    this.#sampledAtMs += elapsedMs;
    this.#cpuTimeMs = currentCpuTimeMs;
    if (isUploading && load > this.#load) return;
    this.#load = load;
    const workMs = load * this.#intervalMs;
    const intervalFor = (timeFraction: number): number => Math.ceil(workMs / timeFraction / 1_000) * 1_000;
    const neededMs = Math.max(
      intervalFor(maxPollingShare),
      isLargeFleet?.() === true ? Math.min(intervalFor(largeFleetShare), 2 * intervalMs, proxmoxUpdateMs) : 0,
    );
    // Grow by at most half, so that a brief spike does not slow everything down.
    const nextMs = neededMs > this.#intervalMs ? Math.min(neededMs, 1.5 * this.#intervalMs) : neededMs;
    this.#intervalMs = Math.min(Math.max(intervalMs, nextMs), Math.max(intervalMs, maxIntervalMs));
  }
}
