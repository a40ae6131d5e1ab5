import { readFileSync } from 'node:fs';
import type { Clock } from '../base/clock.ts';
import type { IntentCluster } from './changes/intentCluster.ts';
import type { PveClusterReader } from './collect/clusterReader.ts';
import type { ChangingFleetCollector } from './collect/fleetCollector.ts';
import type { ResolvedCluster, ResolvedConfig } from './config.ts';
import { createReaders } from './createReaders.ts';

/**
 * The clusters of an aggregator: those of its configuration first, then those that are added while it runs. The lists grow and
 * shrink in place, so that whoever holds one sees them all.
 */
export class ClusterSet {
  readonly readers: PveClusterReader[];
  readonly intent: IntentCluster[];
  /** Keys of the clusters in the configuration. */
  readonly configured: ReadonlySet<string>;
  readonly #callDeadlineMs: number;
  readonly #clock: Clock;
  #nextEndpointId: number;
  #collector: ChangingFleetCollector | null = null;

  constructor(config: Pick<ResolvedConfig, 'clusters' | 'callDeadlineMs'>, clock: Clock) {
    this.#callDeadlineMs = config.callDeadlineMs;
    this.#clock = clock;
    this.readers = createReaders(config, readFileSync, clock);
    this.intent = this.readers.map(toIntentCluster);
    this.configured = new Set(this.readers.map(({ key }) => key));
    this.#nextEndpointId = 1 + config.clusters.reduce((count, { endpoints }) => count + endpoints.length, 0);
  }

  /** Whoever reads the clusters is told of those that come and go. */
  set collector(collector: ChangingFleetCollector) {
    this.#collector = collector;
  }

  has(key: string): boolean {
    return this.readers.some((reader) => reader.key === key);
  }

  /** Key of the cluster of the configuration that has this address. */
  configuredAt(host: string | null, port: number): string | null {
    const found = this.readers.find(
      ({ key, addresses }) =>
        this.configured.has(key) &&
        addresses.some((address) => address.host.toLowerCase() === host && address.port === port),
    );
    return found?.key ?? null;
  }

  /** Its name must be free. */
  add(cluster: ResolvedCluster): void {
    const config = { clusters: [cluster], callDeadlineMs: this.#callDeadlineMs };
    for (const reader of createReaders(config, readFileSync, this.#clock, this.#nextEndpointId)) {
      this.readers.push(reader);
      this.intent.push(toIntentCluster(reader));
      this.#collector?.add(reader);
    }
    this.#nextEndpointId += cluster.endpoints.length;
  }

  /** Only for one that was added. */
  remove(key: string): void {
    const index = this.readers.findIndex((reader) => reader.key === key);
    if (index < 0 || this.configured.has(key)) return;
    this.readers.splice(index, 1);
    this.intent.splice(index, 1);
    this.#collector?.remove(key);
  }
}

function toIntentCluster({ key, addresses, users, endpoints }: PveClusterReader): IntentCluster {
  return {
    key,
    endpointIds: addresses.map(({ endpointId }) => endpointId),
    users,
    api: endpoints.forChanges,
    destroyer: endpoints,
  };
}
