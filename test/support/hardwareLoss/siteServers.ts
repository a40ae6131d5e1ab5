import assert from 'node:assert/strict';
import type { Clock } from '../../../src/base/clock.ts';
import { followStorage } from '../../../src/simulator/backupServer/attachBackupServers.ts';
import {
  SimBackupServer,
  type SimJob,
  type SimMachine,
} from '../../../src/simulator/backupServer/simBackupServer.ts';
import type { SimCluster } from '../../../src/simulator/world/model.ts';
import type { Random } from '../../../src/simulator/world/random.ts';
import { type SimStorage, totalBytesOn } from '../../../src/simulator/world/storage.ts';
import { addressesOf, type CopyPlan, firstNode, type HostPlan, type SitePlan } from './sitePlan.ts';

/** A datastore that a sync job fills. */
export interface SyncedCopy {
  readonly plan: CopyPlan;
  readonly server: SimBackupServer;
  readonly store: string;
  /** The server that runs the job. */
  readonly runner: SimBackupServer;
  readonly job: SimJob;
}

/** The datastore behind the storage `pbs`. */
export const mainStore = 'main';

const virtualCpu = 'QEMU Virtual CPU version 2.5+';

/** The backup server of a site, and the copies of its datastore. */
export class SiteServers {
  readonly host: HostPlan;
  readonly main: SimBackupServer;
  readonly offsite: SimBackupServer;
  readonly copies: readonly SyncedCopy[];
  readonly #cluster: SimCluster;
  readonly #storage: SimStorage;

  constructor(plan: SitePlan, host: HostPlan, cluster: SimCluster, clock: Clock) {
    this.host = host;
    this.#cluster = cluster;
    this.#storage = cluster.volumes.storage('pbs') ?? assert.fail();
    this.main = new SimBackupServer('primary', clock);
    this.main.node = host.hostName;
    this.main.host = host.address;
    this.main.version = plan.serverVersion;
    this.offsite = new SimBackupServer('offsite', clock);
    this.offsite.host = '198.51.100.7';
    this.#storage.configuration.fingerprint = this.main.fingerprint;
    for (const type of ['verify', 'gc'] as const)
      this.main.addJob({ type, id: `daily-${type}`, store: mainStore });
    this.copies = plan.copies.map((copy) => this.#addCopy(copy));
  }

  /** The servers in the aggregator's configuration. */
  get monitored(): SimBackupServer[] {
    const servers = this.copies.flatMap(({ plan, server }) => (plan.isMonitored ? server : []));
    return [...new Set(this.host.isMonitored ? [this.main, ...servers] : servers)];
  }

  /** Receives one day's backups, and then runs the servers' jobs at the epoch second `at`. */
  runDay(daysAgo: number, at: number): void {
    const { main } = this;
    followStorage(main, this.#cluster, this.#storage);
    for (const [path, { snapshots }] of main.datastore(mainStore).groups)
      for (const { time } of snapshots.filter(({ verification }) => verification === undefined))
        main.addTask({
          worker_type: 'backup',
          worker_id: `${mainStore}:${path}`,
          starttime: time,
          endtime: time + 164,
          status: 'OK',
        });
    for (const job of main.jobs) if (job.type !== 'sync') main.run(job, { at });
    for (const copy of this.copies) runSync(copy, daysAgo, at + 600);
  }

  /** Makes the server report the machine and the file system that it is on. Call it when the nodes have their pools. */
  install(random: Random): void {
    const { main, host } = this;
    followStorage(main, this.#cluster, this.#storage);
    const datastore = main.datastore(mainStore);
    datastore.totalBytes = totalBytesOn(this.#storage, firstNode);
    if (host.besideStorage !== null)
      datastore.path = host.besideStorage === 'tank' ? '/tank/pbs' : '/srv/pbs';
    main.machine = { addresses: [host.ip], ...this.#machine(random) };
  }

  /** Unplugs the drives and switches off the servers with this presence. */
  disconnect(presence: CopyPlan['presence']): void {
    for (const { plan, server, store } of this.copies) {
      if (plan.presence !== presence) continue;
      if (plan.kind === 'removable') server.datastore(store).mountStatus = 'notmounted';
      else server.fault = 'down';
    }
  }

  #machine(random: Random): Partial<SimMachine> {
    const { on, guest: guestPlan } = this.host;
    const node = this.#cluster.nodes.get(guestPlan?.node ?? firstNode) ?? assert.fail();
    const { cpuModel, cores, memoryBytes, rootBytes, usedRootBytes } = node;
    if (on === 'node') {
      const bootedAt = Math.floor(node.bootedAtMs / 1000);
      return {
        cpuModel,
        cores,
        memoryBytes,
        rootBytes,
        usedRootBytes,
        bootedAt,
        addresses: addressesOf(firstNode),
      };
    }
    const guest = this.#cluster.guests.get(guestPlan?.vmid ?? 0);
    // A provider's server is often a VM too, and a separate machine can be of the same model as the nodes.
    if (guest === undefined) return random.pick([{}, { cpuModel: on === 'hosted' ? virtualCpu : cpuModel }]);
    const isVm = guest.type === 'qemu';
    if (isVm && random.next() < 0.3) guest.config.set('cpu', 'host');
    return {
      cpuModel: isVm && guest.config.get('cpu') !== 'host' ? virtualCpu : cpuModel,
      cores: guest.cores,
      // A VM's kernel reserves some memory, and starts after the firmware.
      memoryBytes: Math.floor(guest.memoryBytes * (isVm ? 0.96 : 1)),
      bootedAt: Math.floor((guest.startedAtMs ?? 0) / 1000) + (isVm ? random.between(3, 15) : 0),
      rootBytes: Math.floor(guest.diskBytes * (isVm ? 0.8 : 1)),
    };
  }

  #addCopy(plan: CopyPlan): SyncedCopy {
    const { main, offsite } = this;
    const { kind } = plan;
    const server = kind === 'pull' || kind === 'push' ? offsite : main;
    const runner = kind === 'pull' ? offsite : main;
    const store = { pull: 'copies', push: 'copies', removable: 'usb', s3: 'cloud' }[kind];
    const datastore = server.datastore(store);
    if (kind === 's3') datastore.bucket = 'backups';
    if (kind === 'removable') datastore.mountStatus = 'mounted';
    const ends =
      kind === 'push'
        ? { store: mainStore, sync: { remote: offsite, remoteStore: store, isPush: true } }
        : { store, sync: { remoteStore: mainStore, ...(kind === 'pull' && { remote: main }) } };
    return { plan, server, store, runner, job: runner.addJob({ type: 'sync', id: `to-${store}`, ...ends }) };
  }
}

function runSync({ plan, server, store, runner, job }: SyncedCopy, daysAgo: number, at: number): void {
  const { stoppage } = plan;
  if (stoppage === null || daysAgo > stoppage.days) {
    runner.run(job, { at });
    for (const group of server.datastore(store).groups.values())
      group.snapshots = group.snapshots.slice(-plan.keptBackups);
  } else if (stoppage.kind === 'fails') {
    const error =
      plan.kind === 'removable' ? `datastore '${store}' is not mounted` : 'client error (Connect)';
    runner.run(job, { at, error });
  } else if (stoppage.kind === 'unscheduled') job.isManual = true;
  else if (daysAgo === stoppage.days) runner.hang(job, at);
}
