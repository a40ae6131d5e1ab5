/** Rate limits for reading individual guests: their configurations and the inspections of their backups. */

/** The minimum interval between two background reads in one cluster. */
const defaultClusterIntervalMs = 40;

/** The minimum interval across all clusters. It reads 50,000 guests in about eight minutes without noticeable load. */
const fleetIntervalMs = 10;

/** With more clusters than this waiting for their first reads, those reads are throttled too. */
const maxBurstingClusters = 10;

/** Divides the rate of guest reads among clusters. */
export class GuestReadThrottle {
  readonly #activeReaders = new Set<object>();
  readonly #urgentReaders = new Set<object>();
  readonly #slowdown: () => number;
  readonly #clusterIntervalMs: number;

  /**
   * @param slowdown returns the factor by which the rate of all clusters is reduced.
   * @param clusterIntervalMs the minimum interval between two reads in one cluster.
   */
  constructor(slowdown: () => number = () => 1, clusterIntervalMs = defaultClusterIntervalMs) {
    this.#slowdown = slowdown;
    this.#clusterIntervalMs = clusterIntervalMs;
  }

  /** The current minimum interval between two reads for each active cluster. */
  get intervalMs(): number {
    return Math.max(this.#clusterIntervalMs, fleetIntervalMs * this.#activeReaders.size * this.#slowdown());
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
