import { readFileSync } from 'node:fs';
import type { Clock } from '../../base/clock.ts';
import { readLocalMacAddresses } from '../changes/checks/guards/ownGuest.ts';
import { BackedUpVmids } from '../changes/facts/cluster/backedUpVmids.ts';
import type { ClusterApi, IntentCluster } from '../changes/facts/clusterAccess.ts';
import type { PveClusterReader } from '../collect/endpoints/clusterReader.ts';
import type { MutableFleetCollector } from '../collect/fleetCollector.ts';
import type { ResolvedCluster, ResolvedConfig } from './config.ts';
import { type ClientFactory, createReaders } from './createReaders.ts';

type StoreAccess = (
  key: string,
) => Pick<
  ClusterApi,
  | 'readWorkInProgress'
  | 'findOpenRequest'
  | 'copySources'
  | 'storedEvidence'
  | 'readLostVmids'
  | 'knownReplication'
  | 'knownHardware'
  | 'startMonitor'
  | 'staticAddresses'
  | 'readFleetMacs'
  | 'readMonitoredClusters'
  | 'readClaimedMacs'
  | 'readNamedBackups'
  | 'readStorageConditions'
  | 'readServedStorages'
  | 'knownServedStorages'
>;

/**
 * The clusters of an aggregator: first the configured ones, then those added at runtime. The arrays are modified in
 * place, so existing references stay current.
 */
export class ClusterSet {
  readonly readers: PveClusterReader[];
  readonly intentClusters: IntentCluster[];
  /** The clusters of the configuration file, each with the settings that it was opened with. */
  readonly #configured = new Map<string, string>();
  readonly #requestTimeoutMs: number;
  readonly #clock: Clock;
  readonly #storeAccess: StoreAccess;
  readonly #clients: ClientFactory | undefined;
  #nextEndpointId: number;
  #collector: MutableFleetCollector | null = null;

  constructor(
    config: Pick<ResolvedConfig, 'clusters' | 'callDeadlineMs'>,
    clock: Clock,
    storeAccess: StoreAccess,
    clients?: ClientFactory,
  ) {
    this.#clients = clients;
    this.#storeAccess = storeAccess;
    this.#requestTimeoutMs = config.callDeadlineMs;
    this.#clock = clock;
    this.readers = createReaders(config, readFileSync, clock, undefined, clients);
    this.intentClusters = this.readers.map((reader) => this.#toIntentCluster(reader));
    for (const cluster of config.clusters)
      this.#configured.set(cluster.name, serializeConnectionSettings(cluster));
    this.#nextEndpointId = 1 + config.clusters.reduce((count, { endpoints }) => count + endpoints.length, 0);
  }

  /** The keys of the clusters in the configuration file. */
  get configuredKeys(): Pick<ReadonlySet<string>, 'has'> {
    return this.#configured;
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
    this.#open(cluster, this.readers.length, []);
  }

  /** Removes a cluster that was added at runtime. Configured clusters are ignored. */
  remove(key: string): void {
    if (!this.#configured.has(key)) this.#close(key);
  }

  /**
   * Applies the clusters of a reloaded configuration, and returns whether any have changed. Unchanged clusters are not
   * interrupted. A changed cluster is opened again and keeps its position and endpoint IDs.
   *
   * @param waitForWork resolves when no change is in progress. Until then, running changes keep using the old
   * connections, because the new addresses could lead to a different cluster.
   */
  reconfigure(clusters: readonly ResolvedCluster[], waitForWork: () => Promise<unknown>): boolean {
    const retire = (key: string): void => {
      this.readers.find((reader) => reader.key === key)?.endpoints.keepOpenUntil(waitForWork());
      this.#close(key);
    };
    const removed = [...this.#configured.keys()].filter((key) => !clusters.some(({ name }) => name === key));
    for (const key of removed) {
      this.#configured.delete(key);
      retire(key);
    }
    const changed = clusters.filter(
      (cluster) => this.#configured.get(cluster.name) !== serializeConnectionSettings(cluster),
    );
    for (const cluster of changed) {
      const index = this.readers.findIndex(({ key }) => key === cluster.name);
      const endpointIds = this.intentClusters[index]?.endpointIds ?? [];
      retire(cluster.name);
      this.#configured.set(cluster.name, serializeConnectionSettings(cluster));
      this.#open(cluster, index < 0 ? this.readers.length : index, endpointIds);
    }
    return removed.length + changed.length > 0;
  }

  /** Opens a cluster. An endpoint ID is never reused for another cluster, because clients select clusters by it. */
  #open(cluster: ResolvedCluster, position: number, endpointIds: readonly number[]): void {
    const config = { clusters: [cluster], callDeadlineMs: this.#requestTimeoutMs };
    const endpointIdAt = (index: number): number => endpointIds[index] ?? this.#nextEndpointId++;
    for (const reader of createReaders(config, readFileSync, this.#clock, endpointIdAt, this.#clients)) {
      this.readers.splice(position, 0, reader);
      this.intentClusters.splice(position, 0, this.#toIntentCluster(reader));
      this.#collector?.add(reader, position);
    }
  }

  #toIntentCluster({ key, addresses, users, endpoints, onlyMyGuests }: PveClusterReader): IntentCluster {
    const backedUpVmids = new BackedUpVmids(endpoints.changeClient.getWithoutFailover, this.#clock);
    return {
      key,
      endpointIds: addresses.map(({ endpointId }) => endpointId),
      users,
      api: {
        ...endpoints.changeClient,
        uploadEndpoint: (node) => endpoints.uploadEndpoint(node),
        getByEveryRoute: (...request) => endpoints.getByEveryRoute(...request),
        onlyMyGuests,
        localMacAddresses: async () => readLocalMacAddresses(),
        readBackedUpVmids: (locations) => backedUpVmids.read(locations),
        ...this.#storeAccess(key),
      },
      knownQuorumDevice: () => this.#collector?.records(key)?.clusters[0]?.quorum.device,
      deleteClient: endpoints,
    };
  }

  #close(key: string): void {
    const index = this.readers.findIndex((reader) => reader.key === key);
    if (index < 0) return;
    this.readers.splice(index, 1);
    this.intentClusters.splice(index, 1);
    this.#collector?.remove(key);
  }
}

/** Serializes everything that a cluster's connections depend on, including the contents of its CA files. */
function serializeConnectionSettings({ endpoints, onlyMyGuests }: ResolvedCluster): string {
  const contentsOf = (file: string): string | null => {
    try {
      return readFileSync(file, 'base64');
    } catch {
      return null;
    }
  };
  return JSON.stringify([
    onlyMyGuests,
    endpoints,
    endpoints.map(({ caFile }) => caFile && contentsOf(caFile)),
  ]);
}
