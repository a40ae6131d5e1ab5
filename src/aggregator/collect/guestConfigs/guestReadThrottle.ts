/** Rate limits for reading individual guests: their configurations and the inspections of their backups. */

/** The minimum interval between two background reads in one cluster. */
const defaultClusterIntervalMs = 40;

/** The minimum interval across all clusters. It reads 50,000 guests in about eight minutes without noticeable load. */
const fleetIntervalMs = 10;

/** Above this share of a CPU core, reads slow down proportionally so that polling rounds take priority. */
const cpuLoadThreshold = 0.15;

/**
 * The maximum interval during a slowdown. A longer pause would let the connection expire, and opening one costs more
 * than the slowdown saves.
 */
const maxSlowIntervalMs = 3_000;

/** With more clusters than this waiting for their first reads, those reads are throttled too. */
const maxBurstingClusters = 10;

/** Divides the rate of guest reads among clusters. */
export class GuestReadThrottle {
  readonly #activeReaders = new Set<object>();
  readonly #urgentReaders = new Set<object>();
  readonly #load: () => number;
  readonly #clusterIntervalMs: number;

  /**
   * @param load returns the share of a CPU core that this process uses.
   * @param clusterIntervalMs the minimum interval between two reads in one cluster.
   */
  constructor(load: () => number = () => 0, clusterIntervalMs = defaultClusterIntervalMs) {
    this.#load = load;
    this.#clusterIntervalMs = clusterIntervalMs;
  }

  /** The current minimum interval between two reads for each active cluster. */
  get intervalMs(): number {
    const slowdown = Math.max(1, this.#load() / cpuLoadThreshold);
    const sharedMs = fleetIntervalMs * this.#activeReaders.size;
    return Math.max(this.#clusterIntervalMs, sharedMs, Math.min(sharedMs * slowdown, maxSlowIntervalMs));
  }

  /** Whether urgent reads may follow each other without an interval. */
  get allowsBurst(): boolean {
    return this.#urgentReaders.size <= maxBurstingClusters;
  }

  /** Records whether a cluster has urgent reads. */
  setUrgent(cluster: object, isUrgent: boolean): void {
    if (isUrgent) this.#urgentReaders.add(cluster);
    else this.#urgentReaders.delete(cluster);
  }

  /** Records whether a cluster currently has guests to read. */
  setActive(cluster: object, isActive: boolean): void {
    if (isActive) this.#activeReaders.add(cluster);
    else this.#activeReaders.delete(cluster);
  }
}
