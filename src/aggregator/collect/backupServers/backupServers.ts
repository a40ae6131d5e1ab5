import { Emitter } from '../../../base/event.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { Poller } from '../../../base/poller.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { BackupServer } from '../../../contract/model/storage/backupServer.ts';
import type { UsageLevels } from '../../../contract/model/thresholds.ts';
import type { ServerBackups } from '../backups/serverBackups.ts';
import type { MutableFleetCollector } from '../fleetCollector.ts';
import type { StorageConfig } from '../storage/storageSites.ts';
import { BackupTopology, type Server, type StorageUse } from './backupTopology.ts';
import { ClusterServerBackups } from './clusterServerBackups.ts';
import { ClusterStorages, type ClusterStoragesOptions } from './clusterStorages.ts';
import { describeServer, placesOn } from './describeServer.ts';
import { isPruned } from './isPruned.ts';
import { compareSync, copyKey } from './missingCopies.ts';
import { ServerPoller, type ServerPollerOptions } from './serverPoller.ts';
import type { BackupServerAccess } from './serverState.ts';

export interface BackupServersOptions
  extends Omit<ServerPollerOptions, 'polled'>,
    Pick<ClusterStoragesOptions, 'loadSaved'> {
  readonly collector: MutableFleetCollector;
  readonly storageLevels: () => UsageLevels;
}

/** A request accepts data that is this many polls of a cluster old. */
const maxAgeFactor = 3;

/**
 * Polls the backup servers while the clusters are polled, and gives each cluster its part of their content.
 *
 * A server's lists replace those of the matching storages. Its alarms belong to no cluster, and name the alarms that
 * they explain.
 */
export class BackupServers implements Disposable {
  readonly #changed = new Emitter<void>();
  /** Fires after each poll of a server. */
  readonly onDidChange = this.#changed.event;
  readonly #options: BackupServersOptions;
  readonly #storages: ClusterStorages;
  readonly #ticker: Poller;
  readonly #subscription: Disposable;
  #pollers: readonly ServerPoller[] = [];
  #topology = new BackupTopology([], new Map(), () => false);
  #described: readonly BackupServer[] = [];
  #behindSinceMs: ReadonlyMap<string, number> = new Map();
  #views = new Map<string, ServerBackups>();
  /** Changes with everything that the verdict on a guest depends on. */
  #signature = '';
  /** What the clusters last reported about the storages on each server. */
  readonly #reports = new Map<ServerPoller, string>();
  readonly #guestSets = new WeakMap<object, ReadonlySet<number>>();

  constructor(options: BackupServersOptions) {
    this.#options = options;
    this.#storages = new ClusterStorages({
      ...options,
      needsServerIds: () => this.#pollers.length > 0,
      changed: () => this.#evaluate(true),
    });
    this.#ticker = new Poller(options.clock, async () => {
      this.#followClusters();
      return options.pollIntervalMs;
    });
    this.#subscription = options.collector.onDidChangePolling(() => this.#schedule());
  }

  /** The state of all servers as of their last poll. */
  get all(): readonly BackupServer[] {
    return this.#described;
  }

  /** The settings and the last known raw state of each server. */
  get monitored(): readonly Server[] {
    return this.#pollers;
  }

  /** Whether a server with this name is configured. */
  has(name: string): boolean {
    return this.#pollers.some(({ access }) => access.name === name);
  }

  /** Replaces the servers. One that keeps its name and address keeps its state. */
  async configure(servers: readonly BackupServerAccess[]): Promise<void> {
    const previous = this.#pollers;
    const options = { ...this.#options, polled: () => this.#evaluate(false) };
    this.#pollers = servers.map((access) => {
      const known = previous.find(
        (other) => other.access.name === access.name && other.access.url === access.url,
      );
      return new ServerPoller(access, options, known?.state);
    });
    for (const poller of previous) poller.dispose();
    this.#reports.clear();
    this.#storages.invalidate();
    await Promise.all(this.#pollers.map(({ restored }) => restored));
    this.#evaluate(true);
    this.#schedule();
  }

  /** Polls the servers whose data is old, and waits for up to `waitMs`. It does not wait for one that is failing. */
  async ensureCurrent(waitMs: number, maxAgeMs = maxAgeFactor * this.#options.pollIntervalMs): Promise<void> {
    const { clock } = this.#options;
    const polls = this.#pollers.flatMap(({ poller, polledAtMs, state }) => {
      if (clock.monotonicMs() - polledAtMs <= maxAgeMs) return [];
      // A slow server must not delay every request.
      const isKnownSlow = poller.inFlight !== null && Number.isFinite(polledAtMs);
      const poll = poller.inFlight ?? poller.pollNow();
      return state.failureCount > 0 || isKnownSlow ? [] : poll;
    });
    if (polls.length > 0) await waitWithTimeout(Promise.all(polls), clock, waitMs);
  }

  /** Returns the names of the servers that have not been polled since polling started. */
  pending(): string[] {
    const { clock } = this.#options;
    return this.#pollers
      .filter((server) => !this.#topology.isUnreachable(server))
      .filter(({ state }) => clock.now() - (state.readAtMs ?? 0) > 15 * 60_000)
      .map(({ access }) => access.name);
  }

  /** Reads a cluster's storages if that is due. Never rejects. */
  readStorages(cluster: string): Promise<void> {
    return this.#storages.read(cluster);
  }

  /** Returns the last known storages of a cluster, each with its backup server. */
  storagesOf(cluster: string): StorageConfig[] | undefined {
    const view = this.#views.get(cluster);
    return this.#storages.byCluster
      .get(cluster)
      ?.map((config) => ({ ...config, server: view?.placeOf(config.name)?.server ?? null }));
  }

  /** Returns a cluster's part of the servers' content, or `null` if it uses none of them. */
  backupsOf(cluster: string): ServerBackups | null {
    return this.#views.get(cluster) ?? null;
  }

  /** Returns the storages that are directly on a server. */
  usesOf(server: string): StorageUse[] {
    return this.#topology.uses.filter(({ place }) => place.server?.access.name === server);
  }

  /** Returns whether the server behind a storage prunes it; `null` if that is unknown. */
  prunes(cluster: string, storage: string): boolean | null {
    const use = this.#topology.uses.find((each) => each.cluster === cluster && each.config.name === storage);
    return use === undefined ? null : isPruned(use.place);
  }

  /** Returns the servers as a caller sees them that is limited to these clusters: without what others keep there. */
  limitedTo(clusters: readonly string[]): BackupServer[] {
    return this.#topology.servers.flatMap((server, index) => {
      const own = placesOn(this.#topology, server).filter(({ cluster }) => clusters.includes(cluster));
      const described = this.#described[index];
      if (described === undefined || own.length === 0) return [];
      const datastores = described.datastores
        .filter(({ name }) => own.some(({ place }) => place.store === name))
        .map((datastore) => ({ ...datastore, reason: null, snapshotCount: null, damagedGroups: [] }));
      return {
        ...described,
        clusters: [...new Set(own.map(({ cluster }) => cluster))],
        datastores,
        jobs: [],
      };
    });
  }

  dispose(): void {
    this.#subscription.dispose();
    this.#ticker.dispose();
    for (const poller of this.#pollers) poller.dispose();
    this.#changed.dispose();
  }

  #schedule(): void {
    const isActive = this.#options.collector.isPolling && this.#pollers.length > 0;
    for (const poller of [this.#ticker, ...this.#pollers.map((server) => server.poller)])
      if (isActive) poller.start();
      else poller.stop();
  }

  /** Follows added clusters and storages, and polls a server at once if a cluster reports a change of it. */
  #followClusters(): void {
    const { collector } = this.#options;
    const clusters = new Set(collector.readers.map(({ key }) => key));
    this.#storages.retain(clusters);
    for (const cluster of clusters) void this.#storages.read(cluster);
    this.#publishViews();
    for (const server of this.#pollers) {
      const report = this.usesOf(server.access.name)
        .map((use) => `${this.#isReportedDown(use)} ${this.#recordOf(use)?.usedRatio}`)
        .join();
      if (report !== (this.#reports.get(server) || report)) void server.poller.pollNow();
      this.#reports.set(server, report);
    }
  }

  #recordOf({ cluster, config }: StorageUse) {
    return this.#options.collector.records(cluster)?.storages.find(({ name }) => name === config.name);
  }

  #isReportedDown(use: StorageUse): boolean {
    const record = this.#recordOf(use);
    return record !== undefined && record.unresponsiveNodes.length >= record.nodes.length;
  }

  #evaluate(hasNewSettings: boolean): void {
    const { clock } = this.#options;
    if (this.#pollers.length + this.#topology.servers.length === 0) return;
    const topology = new BackupTopology(this.#pollers, this.#storages.byCluster, (use) =>
      this.#isReportedDown(use),
    );
    const comparisons = new Map(
      topology.routes.map((route) => [route, compareSync(topology, route, this.#behindSinceMs, clock.now())]),
    );
    const missing = [...comparisons.values()].flatMap((comparison) => comparison.missing);
    const behindSinceMs = new Map(missing.map((copy) => [copyKey(copy), copy.sinceMs]));
    this.#behindSinceMs = behindSinceMs;
    this.#topology = topology;
    this.#described = this.#pollers.map((server) =>
      describeServer(topology, server, comparisons, this.#options.storageLevels(), clock.now()),
    );
    const signature = JSON.stringify([
      [...behindSinceMs],
      this.#pollers.map(({ revision, state }) => [
        revision,
        state.instanceId,
        state.fingerprint,
        state.remotes,
        state.node,
        state.addresses,
        state.failureCount > 1,
      ]),
      topology.routes.map(({ job }) => [job.store, job.ns, job.sync]),
      topology.uses.flatMap(({ place }) =>
        [place, ...topology.copiesOf(place).map((copy) => copy.place)].map((end) =>
          topology.staleReason(end, clock.now()),
        ),
      ),
    ]);
    if (hasNewSettings || signature !== this.#signature) {
      this.#signature = signature;
      this.#replaceViews(behindSinceMs);
    }
    this.#changed.fire();
  }

  #replaceViews(behindSinceMs: ReadonlyMap<string, number>): void {
    const shared = {
      topology: this.#topology,
      behindSinceMs,
      mayHaveGuest: (cluster: string, vmid: number) => this.#mayHaveGuest(cluster, vmid),
      now: () => this.#options.clock.now(),
    };
    this.#views = new Map();
    for (const cluster of this.#storages.byCluster.keys()) {
      const view = new ClusterServerBackups({ ...shared, cluster });
      if (view.servers.length > 0) this.#views.set(cluster, view);
    }
    this.#publishViews();
  }

  #publishViews(): void {
    const { collector } = this.#options;
    for (const { key } of collector.readers) collector.backups(key)?.reader.useServers(this.backupsOf(key));
  }

  #mayHaveGuest(cluster: string, vmid: number): boolean {
    const records = this.#options.collector.records(cluster);
    if (records?.clusters[0]?.sections.resources.readAtMs == null) return true;
    const vmids = this.#guestSets.get(records.guests) ?? new Set(records.guests.map((guest) => guest.vmid));
    this.#guestSets.set(records.guests, vmids);
    return vmids.has(vmid);
  }
}
