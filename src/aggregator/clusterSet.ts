import { readFileSync } from 'node:fs';
import type { Clock } from '../base/clock.ts';
import type { IntentCluster } from './changes/intentCluster.ts';
import type { PveClusterReader } from './collect/clusterReader.ts';
import type { MutableFleetCollector } from './collect/fleetCollector.ts';
import type { ResolvedCluster, ResolvedConfig } from './config.ts';
import { createReaders } from './createReaders.ts';

/**
 * The clusters of an aggregator: first the configured ones, then those added at runtime. The arrays are modified in
 * place, so existing references stay current.
 */
export class ClusterSet {
  readonly readers: PveClusterReader[];
  readonly intentClusters: IntentCluster[];
  /** The keys of the clusters in the configuration file. */
  readonly configuredKeys: ReadonlySet<string>;
  readonly #callDeadlineMs: number;
  readonly #clock: Clock;
  #nextEndpointId: number;
  #collector: MutableFleetCollector | null = null;

  constructor(config: Pick<ResolvedConfig, 'clusters' | 'callDeadlineMs'>, clock: Clock) {
    this.#callDeadlineMs = config.callDeadlineMs;
    this.#clock = clock;
    this.readers = createReaders(config, readFileSync, clock);
    this.intentClusters = this.readers.map(toIntentCluster);
    this.configuredKeys = new Set(this.readers.map(({ key }) => key));
    this.#nextEndpointId = 1 + config.clusters.reduce((count, { endpoints }) => count + endpoints.length, 0);
  }

  /** Sets the collector to notify when clusters are added or removed. */
  set collector(collector: MutableFleetCollector) {
    this.#collector = collector;
  }

  has(key: string): boolean {
    return this.readers.some((reader) => reader.key === key);
  }

  /** Returns the key of the configured cluster that has this address. */
  findConfiguredCluster(host: string | null, port: number): string | null {
    const found = this.readers.find(
      ({ key, addresses }) =>
        this.configuredKeys.has(key) &&
        addresses.some((address) => address.host.toLowerCase() === host && address.port === port),
    );
    return found?.key ?? null;
  }

  /** Adds a cluster. Its name must not be in use. */
  add(cluster: ResolvedCluster): void {
    const config = { clusters: [cluster], callDeadlineMs: this.#callDeadlineMs };
    for (const reader of createReaders(config, readFileSync, this.#clock, this.#nextEndpointId)) {
      this.readers.push(reader);
      this.intentClusters.push(toIntentCluster(reader));
      this.#collector?.add(reader);
    }
    this.#nextEndpointId += cluster.endpoints.length;
  }

  /** Removes a cluster that was added at runtime. Configured clusters are ignored. */
  remove(key: string): void {
    const index = this.readers.findIndex((reader) => reader.key === key);
    if (index < 0 || this.configuredKeys.has(key)) return;
    this.readers.splice(index, 1);
    this.intentClusters.splice(index, 1);
    this.#collector?.remove(key);
  }
}

function toIntentCluster({ key, addresses, users, endpoints }: PveClusterReader): IntentCluster {
  return {
    key,
    endpointIds: addresses.map(({ endpointId }) => endpointId),
    users,
    api: endpoints.changeClient,
    destroyer: endpoints,
  };
}
