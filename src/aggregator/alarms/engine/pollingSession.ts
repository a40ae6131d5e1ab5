import type { Clock } from '../../../base/clock.ts';
import type { Cluster } from '../../../contract/model/cluster.ts';
import type { MutableFleetCollector } from '../../collect/fleetCollector.ts';

/** Tracks one period of continuous polling, so that data from before it is not mistaken for a failure. */

/** How long a cluster may take to respond after polling has started, before its old data counts as a failure. */
const startupMs = 30_000;
/** How long the first request waits for backups, certificates, guest configurations and similar data. */
const backgroundTimeoutMs = 2_000;

/** One period of continuous polling. At its start, the collector's data is missing or old. */
export class PollingSession {
  /** When polling started, in epoch milliseconds. */
  readonly startedMs: number;
  readonly #startedMonotonicMs: number;
  readonly #clock: Clock;
  readonly #collector: Pick<MutableFleetCollector, 'loadBackgroundData'>;
  readonly #backgroundLoads = new Map<string, Promise<void>>();

  constructor(collector: Pick<MutableFleetCollector, 'loadBackgroundData'>, clock: Clock) {
    this.#collector = collector;
    this.#clock = clock;
    this.startedMs = clock.now();
    this.#startedMonotonicMs = clock.monotonicMs();
  }

  /** Whether the first round of a cluster in this session has neither succeeded nor failed yet. */
  isFirstRoundPending({ freshness }: Cluster): boolean {
    const lastResultMs = freshness.error === null ? freshness.lastSuccessMs : freshness.lastAttemptMs;
    return this.isStarting && (lastResultMs === null || lastResultMs < this.startedMs);
  }

  /** Loads the data that the collector otherwise reads in the background during its first rounds. It does so only once. */
  loadBackgroundData({ key, freshness }: Cluster): Promise<void> {
    if (!this.isStarting || freshness.error !== null || freshness.lastSuccessMs === null)
      return Promise.resolve();
    const load =
      this.#backgroundLoads.get(key) ?? this.#collector.loadBackgroundData(key, backgroundTimeoutMs);
    this.#backgroundLoads.set(key, load);
    return load;
  }

  /** Whether polling has started so recently that requests should wait for results that are still missing. */
  get isStarting(): boolean {
    return this.#clock.monotonicMs() - this.#startedMonotonicMs <= startupMs;
  }
}
