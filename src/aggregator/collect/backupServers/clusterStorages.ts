import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import type { FleetCollector } from '../collector.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import { readStorageConfigs, type StorageConfig } from '../storage/storageSites.ts';

export interface ClusterStoragesOptions {
  readonly collector: Pick<FleetCollector, 'records' | 'apiClient'>;
  readonly clock: Clock;
  /** Returns the storages that were saved for a cluster. */
  readonly loadSaved: (cluster: string) => Promise<readonly StorageConfig[] | undefined>;
  readonly needsServerIds: () => boolean;
  readonly changed: () => void;
}

const intervalMs = 5 * 60_000;

/** Keeps the storage configuration of each cluster. While a cluster is down, the last known one applies. */
export class ClusterStorages {
  readonly byCluster = new Map<string, readonly StorageConfig[]>();
  readonly #options: ClusterStoragesOptions;
  /** One per cluster, so that none waits for another. */
  readonly #pollers = new Map<
    string,
    { readonly poller: KeyedPoller<true>; readonly restored: Promise<void>; names: string }
  >();

  constructor(options: ClusterStoragesOptions) {
    this.#options = options;
  }

  /** Reads a cluster's storages if that is due. Never rejects. */
  async read(cluster: string): Promise<void> {
    const { collector, clock, loadSaved } = this.#options;
    const records = collector.records(cluster);
    const entry = this.#pollers.get(cluster) ?? {
      poller: new KeyedPoller<true>({
        clock,
        read: () => this.#read(cluster),
        intervalMs: () => intervalMs,
        changed: () => undefined,
      }),
      restored: loadSaved(cluster).then((saved) => {
        if (saved !== undefined && !this.byCluster.has(cluster)) this.#set(cluster, saved);
      }),
      names: '',
    };
    this.#pollers.set(cluster, entry);
    const names = [...new Set(records?.storages.map(({ name }) => name))].sort().join();
    if (names !== entry.names) entry.poller.invalidate();
    entry.names = names;
    const isReadable = records?.clusters[0]?.freshness.error === null && names !== '';
    await (isReadable ? entry.poller.readDue([cluster]) : null);
    if (!this.byCluster.has(cluster)) await entry.restored;
  }

  /** Forgets the clusters that are no longer configured. */
  retain(clusters: ReadonlySet<string>): void {
    for (const cluster of this.#pollers.keys()) {
      if (clusters.has(cluster)) continue;
      this.#pollers.delete(cluster);
      if (this.byCluster.delete(cluster)) this.#options.changed();
    }
  }

  invalidate(): void {
    for (const { poller } of this.#pollers.values()) poller.invalidate();
  }

  async #read(cluster: string): Promise<true | null> {
    const { collector, needsServerIds } = this.#options;
    const client = collector.apiClient(cluster);
    if (client === null) return null;
    const node = collector.records(cluster)?.nodes.find(({ online }) => online === true)?.name ?? null;
    const previous = this.byCluster.get(cluster) ?? [];
    this.#set(cluster, await readStorageConfigs(client.get, needsServerIds() ? node : null, previous));
    return true;
  }

  #set(cluster: string, configs: readonly StorageConfig[]): void {
    if (deepEqual(configs, this.byCluster.get(cluster))) return;
    this.byCluster.set(cluster, configs);
    this.#options.changed();
  }
}
