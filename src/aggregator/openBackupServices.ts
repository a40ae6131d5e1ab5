import { readFileSync } from 'node:fs';
import type { Clock } from '../base/clock.ts';
import { type Disposable, DisposableStore } from '../base/lifecycle.ts';
import type { Logger } from '../base/logger.ts';
import type { AlarmEngine } from './alarms/engine/alarmEngine.ts';
import { watchBackupServers } from './alarms/engine/backupServerWatch.ts';
import { BackupServers } from './collect/backupServers/backupServers.ts';
import { BackupInventory } from './collect/backups/backupInventory.ts';
import type { BackupSources } from './collect/details/fleetBackups.ts';
import { LostGuestFinder } from './collect/details/lostGuestFinder.ts';
import { saveBackupInventories } from './collect/details/saveBackupInventories.ts';
import { ServedStorageReader } from './collect/details/servedStorageReader.ts';
import type { MutableFleetCollector } from './collect/fleetCollector.ts';
import { StorageMaps } from './collect/hardware/storageMaps.ts';
import type { ResolvedConfig } from './config/config.ts';
import { type ClientFactory, toBackupServerAccess } from './config/createReaders.ts';
import type { InspectedRecords } from './store/inspectedRecords.ts';
import { createMemoryBackupInventories } from './store/repositories/backupInventoryRepository.ts';
import type { Store } from './store/store.ts';

export interface BackupServicesOptions {
  readonly config: ResolvedConfig;
  readonly store: Store | null;
  readonly collector: MutableFleetCollector;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface BackupServicesInput {
  /** Default: clients that use the network. */
  readonly clients?: ClientFactory;
  /** Whether the process runs unattended. With a store, it then saves the guests while no client is connected. */
  readonly isServer?: boolean;
  /** What the store of another process knows about the guests. It is used instead of a store, and never changed. */
  readonly inspectedStore?: InspectedRecords | undefined;
}

export interface BackupServices extends Disposable {
  readonly sources: BackupSources;
  readonly lostGuests: LostGuestFinder;
  readonly servedStorages: ServedStorageReader;
  /** Applies the backup servers of a reloaded configuration. */
  configure(config: ResolvedConfig): Promise<void>;
}

/** The inventories are checked for changes once in this many polls: every minute by default. */
const saveIntervalFactor = 12;
const loadTimeoutMs = 2_000;

/** Starts reading the backup servers, raising their alarms, and saving the last known backups. */
export async function openBackupServices(
  { config, store, collector, clock, logger }: BackupServicesOptions,
  alarms: AlarmEngine,
  { clients, isServer = false, inspectedStore }: BackupServicesInput = {},
): Promise<BackupServices> {
  const { pollIntervalMs } = config;
  let { thresholds } = config;
  const storageLevels = () => thresholds.global.storage;
  const disposables = new DisposableStore();
  const repository = (store ?? inspectedStore)?.backupInventories ?? createMemoryBackupInventories();
  const inventory = new BackupInventory(repository, clock);
  const loadSaved = async (cluster: string) => (await inventory.load(cluster, loadTimeoutMs))?.storages;
  const servers = disposables.add(
    new BackupServers({ collector, repository, loadSaved, storageLevels, pollIntervalMs, clock, logger }),
  );
  const maps = new StorageMaps({
    collector,
    servers,
    clock,
    loadSaved: async (cluster) => (await inventory.load(cluster, loadTimeoutMs))?.hardware,
  });
  maps.declarations = config.locations;
  const sources = {
    servers,
    inventory,
    maps,
    getTracker: (key: string) => collector.backups(key),
  };
  disposables.add(watchBackupServers({ servers, alarms, clock }));
  disposables.add(
    saveBackupInventories({
      collector,
      sources,
      clock,
      logger,
      intervalMs: saveIntervalFactor * pollIntervalMs,
    }),
  );
  if (store !== null && isServer) disposables.add(collector.watch({ guestConfigs: true }));
  const configure = (next: ResolvedConfig): Promise<void> => {
    thresholds = next.thresholds;
    return servers.configure(
      next.backupServers.map((server) => toBackupServerAccess(server, readFileSync, clock, clients)),
    );
  };
  await configure(config);
  const clusterKeys = () => collector.readers.map(({ key }) => key);
  const lostGuests = new LostGuestFinder({
    sources,
    recoveries: (store ?? inspectedStore)?.recoveries,
    clusterKeys,
    clock,
  });
  const servedStorages = new ServedStorageReader(collector, sources, clock);
  return { sources, lostGuests, servedStorages, configure, dispose: () => disposables.dispose() };
}
