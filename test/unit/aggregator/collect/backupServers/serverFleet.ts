import assert from 'node:assert/strict';
import { BackupServers } from '../../../../../src/aggregator/collect/backupServers/backupServers.ts';
import type { BackupServerAccess } from '../../../../../src/aggregator/collect/backupServers/serverState.ts';
import {
  judgePlace,
  judgeSyncedPlace,
  toSyncedList,
} from '../../../../../src/aggregator/collect/backups/backupPlaces.ts';
import type { MutableFleetCollector } from '../../../../../src/aggregator/collect/fleetCollector.ts';
import { createMemoryBackupInventories } from '../../../../../src/aggregator/store/repositories/backupInventoryRepository.ts';
import { nullLogger } from '../../../../../src/base/logger.ts';
import type { BackupCopy } from '../../../../../src/contract/model/storage/backupCopy.ts';
import { defaultThresholds } from '../../../../../src/contract/model/usageLevel.ts';
import { backupServerAlarms } from '../../../../../src/domain/alarms/rules/backupServerAlarms.ts';
import {
  SimBackupServer,
  type SimSnapshot,
} from '../../../../../src/simulator/backupServer/simBackupServer.ts';
import { inProcessBackupServer } from '../../../../support/alarmSimulation/inProcessBackupServer.ts';
import { FakeClock, settle } from '../../../../support/fakeClock.ts';

export const hourMs = 3_600_000;

/** Two simulated backup servers and the storages of some clusters, read without sockets. */
export class ServerFleet {
  readonly clock = new FakeClock();
  readonly main = new SimBackupServer('main', this.clock);
  readonly offsite = new SimBackupServer('offsite', this.clock);
  readonly requests: string[] = [];
  /** The row of each cluster's storage `pbs`, by cluster. */
  readonly storages = new Map<string, object>([['prod', {}]]);
  settings: Partial<Record<string, Partial<BackupServerAccess>>> = {};
  /** Replaces the response to a path, unless it returns `undefined`. It can also throw. */
  intercept: (server: SimBackupServer, path: string) => unknown = () => undefined;
  monitored = [this.main, this.offsite];
  readonly #repository = createMemoryBackupInventories();
  #servers: BackupServers | null = null;

  constructor() {
    this.offsite.host = '198.51.100.7';
    this.main.datastore('store');
  }

  get servers(): BackupServers {
    return this.#servers ?? assert.fail('not polled yet');
  }

  /** Adds a backup that has just finished, and lets an hour pass. */
  backUp(path = 'vm/100', fields: Partial<SimSnapshot> = {}, owner?: string): SimSnapshot {
    const snapshot = { time: this.main.now, size: 1_000_000, ...fields };
    this.main.group('store', path, owner).snapshots.push(snapshot);
    this.clock.sleep(hourMs);
    return snapshot;
  }

  /** Adds a job that pulls the main datastore to the off-site server. */
  addPull(settings: object = {}, store = 'copies') {
    return this.offsite.addJob({
      type: 'sync',
      id: 'pull',
      store,
      sync: { remote: this.main, remoteStore: 'store', ...settings },
    });
  }

  /** Polls all servers a minute later, and returns the kinds of their alarms. */
  async poll(times = 1): Promise<string[]> {
    for (let count = 0; count < times; count++) {
      this.clock.sleep(60_000);
      const servers = this.#servers ?? (await this.#open());
      await Promise.all([...this.storages.keys()].map((key) => servers.readStorages(key)));
      await servers.ensureCurrent(1_000);
      await settle();
    }
    return this.alarms.map(({ kind }) => kind);
  }

  get alarms() {
    return this.servers.all.flatMap(backupServerAlarms);
  }

  /** Starts again from the saved state, without polling. */
  async restart(): Promise<void> {
    this.servers.dispose();
    await this.#open();
  }

  original(vmid = 100, cluster = 'prod'): BackupCopy | undefined {
    const found = this.servers.backupsOf(cluster)?.listingOf('pbs', vmid);
    return found
      ? judgePlace({ ...found, storage: 'pbs' }, found.listing, { isPresumedOwn: true }).copy
      : undefined;
  }

  copies(vmid = 100, cluster = 'prod'): BackupCopy[] {
    const copies = this.servers.backupsOf(cluster)?.copiesOf(vmid) ?? [];
    return copies.map((copy) => judgeSyncedPlace(toSyncedList(copy, true), {}).copy);
  }

  async #open(): Promise<BackupServers> {
    const storageRow = (key: string) => ({
      storage: 'pbs',
      type: 'pbs',
      content: 'backup',
      server: this.main.host,
      datastore: 'store',
      username: 'backup@pbs',
      ...this.storages.get(key),
    });
    const records = {
      clusters: [{ freshness: { error: null }, sections: { resources: { readAtMs: 1 } } }],
      nodes: [],
      guests: [{ vmid: 100 }],
      storages: [{ name: 'pbs', nodes: ['pve1'], unresponsiveNodes: [] }],
    };
    const collector = {
      readers: [...this.storages.keys()].map((key) => ({ key })),
      isPolling: false,
      onDidChangePolling: () => ({ dispose: () => undefined }),
      records: () => records,
      backups: () => null,
      apiClient: (key: string) => ({ key, get: async () => [storageRow(key)] }),
    } as unknown as MutableFleetCollector;
    this.#servers = new BackupServers({
      collector,
      repository: this.#repository,
      clock: this.clock,
      logger: nullLogger,
      pollIntervalMs: 5_000,
      loadSaved: async () => undefined,
      storageLevels: () => defaultThresholds.storage,
    });
    await this.#servers.configure(
      this.monitored.map((server, index) => ({
        ...this.#accessTo(server),
        // A second entry for a server has another name and address.
        ...(this.monitored.indexOf(server) < index && { name: 'vpn', host: '203.0.113.9' }),
      })),
    );
    return this.#servers;
  }

  #accessTo(server: SimBackupServer): BackupServerAccess {
    const access = inProcessBackupServer(server, this.requests);
    const client = access.connect();
    const get = async (path: string): Promise<unknown> => {
      const data = await client.get(path);
      return this.intercept(server, path.replace(/\?.*/, '')) ?? data;
    };
    return { ...access, connect: () => ({ ...client, get }), ...this.settings[server.name] };
  }
}
