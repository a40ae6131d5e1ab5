import { KeyedQueue } from '../../base/keyedQueue.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import { routes } from '../../contract/fleet/routes.ts';
import type { GuestUsage } from '../../contract/model/guests/guestUsage.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import type { PageServices } from '../pages/pageController.ts';
import { type BackupSummary, toBackupSummaries } from './backupSummary.ts';
import { ClusterPoller } from './clusterPoller.ts';
import { type AddressList, toAddressLists } from './guestAddresses.ts';

/** Polls the backups, snapshots and addresses that the guest table shows in addition to the fleet records. */

/** The polling interval while the server is still reading guests, and afterward. */
const loadingIntervalMs = 3_000;
const idleIntervalMs = 60_000;
const usageIntervalMs = 20_000;

/** Above this number of guests, both intervals grow proportionally. */
const slowdownThresholdGuests = 10_000;

/** How long a request waits for the previous one, which may be waiting for a slow cluster. */
const maxStaggerMs = 200;

/** Polls the backups, snapshots and addresses of guests, which are not part of the fleet records. */
export class GuestDetails implements Disposable {
  readonly backupSummaries: ClusterPoller<ReadonlyMap<number, BackupSummary>>;
  readonly addresses: ClusterPoller<ReadonlyMap<number, AddressList>>;
  readonly usage: ClusterPoller<ReadonlyMap<number, GuestUsage>>;
  readonly #guestCount: (cluster: ClusterEntry) => number;
  #intervalFactor = 1;

  constructor(
    { model, clock }: Pick<PageServices, 'model' | 'clock'>,
    onDidRead: (clusterId: string) => void,
  ) {
    this.#guestCount = ({ id }) => model.index(id).ids.guest.size;
    const queue = new KeyedQueue();
    // Several responses in one turn of the event loop would block the editor during a major garbage collection.
    const staggered = <T>(connectionId: string, send: () => Promise<T>): Promise<T> =>
      new Promise((resolve) => {
        void queue.run(connectionId, () => {
          const response = Promise.resolve().then(send);
          resolve(response);
          return waitWithTimeout(Promise.allSettled([response]), clock, maxStaggerMs);
        });
      });
    this.backupSummaries = new ClusterPoller({
      clock,
      onDidRead,
      maxConcurrency: 2,
      read: async ({ id, connection, record }) =>
        toBackupSummaries(
          await staggered(connection.id, () =>
            asFleetConnection(connection).read(routes.fleetBackups, { query: { cluster: record.key } }),
          ),
          explainHiddenData(model.cluster(id) ?? record, 'storages'),
          model.clockOffsetMs(connection.id),
        ),
      intervalMs: (value, previous, cluster) =>
        this.#intervalMs(cluster, countLoaded(value), previous === null ? null : countLoaded(previous)),
    });
    this.usage = new ClusterPoller<ReadonlyMap<number, GuestUsage>>({
      clock,
      onDidRead,
      maxConcurrency: 1,
      read: async ({ connection, record }) => {
        const { guests } = await asFleetConnection(connection).read(routes.guestUsage, {
          params: { cluster: record.key },
        });
        return new Map(guests.map((guest) => [guest.vmid, guest]));
      },
      intervalMs: () => usageIntervalMs * this.#intervalFactor,
    });
    this.addresses = new ClusterPoller({
      clock,
      onDidRead,
      maxConcurrency: 1,
      read: async ({ connection, record }) =>
        toAddressLists(
          await staggered(connection.id, () =>
            asFleetConnection(connection).read(routes.guestAddresses, { params: { cluster: record.key } }),
          ),
        ),
      intervalMs: (value, previous, cluster) => this.#intervalMs(cluster, value.size, previous?.size ?? null),
    });
  }

  /** Sets the clusters whose backup summaries and whose addresses are polled, most urgent first. */
  setClusters(forBackupSummaries: readonly ClusterEntry[], forAddresses: readonly ClusterEntry[]): void {
    const polled = [...new Set([...forBackupSummaries, ...forAddresses])];
    const guests = polled.reduce((sum, cluster) => sum + this.#guestCount(cluster), 0);
    this.#intervalFactor = Math.max(1, guests / slowdownThresholdGuests);
    this.backupSummaries.setClusters(forBackupSummaries);
    this.addresses.setClusters(forAddresses);
  }

  refresh(): void {
    this.backupSummaries.refresh();
    this.addresses.refresh();
    this.usage.refresh();
  }

  /** Resolves once each of these clusters has current results or errors. */
  async load(clusters: readonly ClusterEntry[]): Promise<void> {
    await Promise.all([this.backupSummaries.load(clusters), this.addresses.load(clusters)]);
  }

  dispose(): void {
    this.backupSummaries.dispose();
    this.addresses.dispose();
    this.usage.dispose();
  }

  /** Some guests cannot be read, such as those on an offline node, so polling slows down when there is no progress. */
  #intervalMs(cluster: ClusterEntry, loadedCount: number, previousLoadedCount: number | null): number {
    if (loadedCount >= this.#guestCount(cluster) && (loadedCount > 0 || previousLoadedCount !== null))
      return idleIntervalMs * this.#intervalFactor;
    return loadingIntervalMs * (loadedCount === previousLoadedCount ? 5 : 1) * this.#intervalFactor;
  }
}

function countLoaded(backupSummaries: ReadonlyMap<number, BackupSummary>): number {
  return [...backupSummaries.values()].filter(
    ({ snapshotNames, backup }) => snapshotNames !== null && backup.state !== 'unknown',
  ).length;
}
