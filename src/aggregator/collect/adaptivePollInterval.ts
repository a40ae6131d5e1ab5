import type { Clock } from '../../base/clock.ts';

export interface AdaptivePollIntervalOptions {
  readonly clock: Clock;
  /** The configured poll interval. */
  readonly intervalMs: number;
  /** Returns the total CPU time of this process. If `null`, the interval never changes. */
  readonly cpuTimeMs: (() => number) | null;
}

/** The share of time that polling may use. The rest is reserved for requests. */
const maxPollingShare = 0.6;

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

  /** Call this after each round. It samples the load once per interval, in which every cluster was polled. */
  update(): void {
    const { clock, intervalMs, cpuTimeMs } = this.#options;
    if (cpuTimeMs === null) return;
    const elapsedMs = clock.monotonicMs() - this.#sampledAtMs;
    if (elapsedMs < this.#intervalMs) return;
    const currentCpuTimeMs = cpuTimeMs();
    this.#load = (currentCpuTimeMs - this.#cpuTimeMs) / elapsedMs;
    const workMs = this.#load * this.#intervalMs;
    this.#sampledAtMs += elapsedMs;
    this.#cpuTimeMs = currentCpuTimeMs;
    const neededMs = Math.ceil(workMs / maxPollingShare / 1_000) * 1_000;
    // Grow by at most half, so that a brief spike does not slow everything down.
    const nextMs = neededMs > this.#intervalMs ? Math.min(neededMs, 1.5 * this.#intervalMs) : neededMs;
    this.#intervalMs = Math.min(Math.max(intervalMs, nextMs), Math.max(intervalMs, maxIntervalMs));
  }
}
