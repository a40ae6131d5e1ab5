import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { toFleetError } from '../../client/clientError.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';

/** Polls per-cluster data while a page needs it. */

export interface ClusterPollerOptions<T> {
  readonly clock: Clock;
  /** The maximum number of concurrent requests per server. It leaves sockets free for the user's operations. */
  readonly maxConcurrency: number;
  readonly read: (cluster: ClusterEntry) => Promise<T>;
  /** Returns the delay until a cluster is read again. `previous` is the previous result. */
  readonly intervalMs: (value: T, previous: T | null, cluster: ClusterEntry) => number;
  readonly onDidRead: (clusterId: string) => void;
}

/** The last result for a cluster, and the error of the last read if it failed. */
export interface ClusterPollResult<T> {
  readonly value: T | null;
  readonly error: FleetError | null;
}

const retryMs = 15_000;
const unsupportedRetryMs = 300_000;

/** Polls data for the clusters that a page needs, one request per cluster. A failed read keeps the last result. */
export class ClusterPoller<T> implements Disposable {
  readonly #options: ClusterPollerOptions<T>;
  readonly #results = new Map<string, ClusterPollResult<T>>();
  readonly #dueAtMs = new Map<string, number>();
  /** The connection of each cluster that is being read. */
  readonly #running = new Map<string, string>();
  #requestedClusters: readonly ClusterEntry[] = [];
  #pendingLoads: { readonly clusters: readonly ClusterEntry[]; readonly resolve: () => void }[] = [];
  #timer: Disposable | null = null;
  #isDisposed = false;

  constructor(options: ClusterPollerOptions<T>) {
    this.#options = options;
  }

  /** Returns `undefined` until the first read of the cluster has finished. */
  get(clusterId: string): ClusterPollResult<T> | undefined {
    return this.#results.get(clusterId);
  }

  /** Sets the clusters to poll, most urgent first. */
  setClusters(clusters: readonly ClusterEntry[]): void {
    this.#requestedClusters = clusters;
    this.#run();
  }

  /** Reads the polled clusters again now, and the others when they are next needed. */
  refresh(): void {
    this.#dueAtMs.clear();
    this.#run();
  }

  /** Resolves once each of these clusters has a current result or an error. */
  load(clusters: readonly ClusterEntry[]): Promise<void> {
    const nowMs = this.#options.clock.monotonicMs();
    for (const { id } of clusters) if ((this.#dueAtMs.get(id) ?? 0) <= nowMs) this.#dueAtMs.delete(id);
    return new Promise((resolve) => {
      this.#pendingLoads.push({ clusters, resolve });
      this.#run();
    });
  }

  /** Stops polling. A pending {@link load} still finishes. */
  dispose(): void {
    this.#isDisposed = true;
    this.setClusters([]);
  }

  #run(): void {
    const { clock, maxConcurrency } = this.#options;
    const needsRead = ({ id }: ClusterEntry): boolean => !this.#dueAtMs.has(id);
    for (const { clusters, resolve } of this.#pendingLoads) if (!clusters.some(needsRead)) resolve();
    this.#pendingLoads = this.#pendingLoads.filter(({ clusters }) => clusters.some(needsRead));
    const dueAtMs = ({ id }: ClusterEntry): number => this.#dueAtMs.get(id) ?? Number.MIN_SAFE_INTEGER;
    const queue = [
      ...(this.#isDisposed ? [] : this.#requestedClusters),
      ...this.#pendingLoads.flatMap(({ clusters }) => clusters.filter(needsRead)),
    ].sort((a, b) => dueAtMs(a) - dueAtMs(b));
    this.#timer?.dispose();
    for (const cluster of queue) {
      if (this.#running.has(cluster.id)) continue;
      const waitMs = dueAtMs(cluster) - clock.monotonicMs();
      if (waitMs > 0) {
        this.#timer = clock.setTimeout(() => this.#run(), waitMs);
        return;
      }
      const running = [...this.#running.values()].filter((id) => id === cluster.connection.id);
      if (running.length < maxConcurrency) void this.#read(cluster);
    }
  }

  async #read(cluster: ClusterEntry): Promise<void> {
    const { clock, read, intervalMs, onDidRead } = this.#options;
    const { id } = cluster;
    const previous = this.#results.get(id)?.value ?? null;
    this.#running.set(id, cluster.connection.id);
    const { delayMs, ...clusterResult } = await read(cluster).then(
      (value) => ({ value, error: null, delayMs: intervalMs(value, previous, cluster) }),
      (cause: unknown) => {
        const error = toFleetError(cause);
        return {
          value: previous,
          error,
          delayMs: error.code === 'unsupported' ? unsupportedRetryMs : retryMs,
        };
      },
    );
    this.#running.delete(id);
    this.#results.set(id, clusterResult);
    this.#dueAtMs.set(id, clock.monotonicMs() + delayMs);
    onDidRead(id);
    this.#run();
  }
}
