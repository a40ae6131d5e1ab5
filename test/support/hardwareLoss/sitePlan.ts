import { createRandom, type Random } from '../../../src/simulator/world/random.ts';

/** Chooses a site's hardware, guests, backup targets and history from a seed. Days count back from now. */

export type Layout = 'zfs' | 'lvm' | 'replicated' | 'ceph';

export interface DiskPlan {
  readonly key: string;
  readonly storage: string;
  readonly gib: number;
  /** The number of daily backups since it was added. */
  readonly ageDays: number;
  /** The number of daily backups since it was included in them. `null` if it is excluded. */
  readonly includedDays: number | null;
  readonly isReplicated: boolean;
}

export interface GuestPlan {
  readonly vmid: number;
  readonly type: 'qemu' | 'lxc';
  readonly name: string;
  readonly node: string;
  readonly hasAgent: boolean;
  readonly isInJobs: boolean;
  /** The system disk comes first. */
  readonly disks: readonly DiskPlan[];
  readonly replication?: { readonly target: string; readonly failingDays: number };
}

/** A fault that has lasted until now. */
export interface Stoppage<Kind> {
  readonly kind: Kind;
  readonly days: number;
}

/** A directory storage on each node. */
export interface DirectoryPlan {
  readonly kind: 'directory';
  /** `managedDisk` was formatted by Proxmox. `mountedDisk` is in `fstab`. */
  readonly on: 'local' | 'systemFolder' | 'dataset' | 'managedDisk' | 'mountedDisk';
  readonly hasQuota: boolean;
  readonly isMarkedAsMountPoint: boolean;
}

/** A NAS or a backup server. */
export interface HostPlan {
  readonly kind: 'nas' | 'server';
  readonly on: 'machine' | 'hosted' | 'node' | 'guest';
  /** The guest that it runs in, whose last disk has the backups. */
  readonly guest: GuestPlan | null;
  /** On a node, the storage whose pool has the backups. `null` for a separate disk. */
  readonly besideStorage: string | null;
  readonly hostName: string;
  readonly ip: string;
  /** The address in the storage configuration. */
  readonly address: string;
  readonly isMonitored: boolean;
}

export interface JobPlan {
  readonly storage: string;
  readonly target: DirectoryPlan | HostPlan;
  readonly hour: number;
  readonly retention: string;
  /** A day on which it failed, before it succeeded again. */
  readonly failedOnceDay: number;
  readonly stoppage: Stoppage<'fails' | 'failsForOneGuest' | 'hangs' | 'neverStarts'> | null;
}

/** A sync job that copies the backup server's datastore. */
export interface CopyPlan {
  readonly kind: 'pull' | 'push' | 'removable' | 's3';
  /** Whether the server that has the copy is monitored. */
  readonly isMonitored: boolean;
  /** Whether the drive is unplugged, or the server is off, and whether the aggregator saw it before. */
  readonly presence: 'present' | 'leaves' | 'neverSeen';
  readonly keptBackups: number;
  readonly stoppage: Stoppage<'fails' | 'hangs' | 'unscheduled'> | null;
}

export interface SitePlan {
  readonly seed: number;
  readonly layout: Layout;
  readonly release: '8.4' | '9.2';
  readonly serverVersion: string;
  /** Which of the manual's tokens the aggregator has. */
  readonly token: 'watching' | 'operating';
  readonly nodes: readonly string[];
  /** Whether each node has a second ZFS pool, `tank`. */
  readonly hasTank: boolean;
  readonly historyDays: number;
  readonly guests: readonly GuestPlan[];
  readonly jobs: readonly JobPlan[];
  readonly copies: readonly CopyPlan[];
}

/** The node that runs a backup server, or on which a backup hangs. */
export const firstNode = 'pve1';

const nodeCounts = { zfs: 1, lvm: 1, replicated: 2, ceph: 3 };
const mainStorages = { zfs: 'local-zfs', lvm: 'local-lvm', replicated: 'local-zfs', ceph: 'ceph-vm' };

/** Returns a node's cluster address and its second address. */
export function addressesOf(node: string): [string, string] {
  return [`192.0.2.1${node.at(-1)}`, `10.10.10.1${node.at(-1)}`];
}

/** Returns the same site for the same seed. */
export function planSite(seed: number): SitePlan {
  return new SitePlanner(seed).plan();
}

class SitePlanner {
  readonly #seed: number;
  readonly #random: Random;
  readonly #layout: Layout;
  readonly #nodes: readonly string[];
  readonly #hasTank: boolean;
  /** `oneCopy` is a long stoppage of the only copy, so that no other alarm can stand in for its own. */
  readonly #faults: 'none' | 'any' | 'oneCopy';
  readonly #historyDays: number;

  constructor(seed: number) {
    this.#seed = seed;
    this.#random = createRandom(seed).fork('site');
    this.#layout = this.#random.pick<Layout>(['zfs', 'lvm', 'replicated', 'ceph']);
    this.#nodes = [firstNode, 'pve2', 'pve3'].slice(0, nodeCounts[this.#layout]);
    this.#hasTank = this.#chance(0.5);
    this.#faults = this.#random.pick(['none', 'any', 'any', 'any', 'any', 'oneCopy'] as const);
    this.#historyDays = this.#random.between(this.#faults === 'oneCopy' ? 30 : 4, 90);
  }

  plan(): SitePlan {
    const { pick, between } = this.#random;
    const kinds = new Set([pick(['directory', 'nas', 'server', 'server'] as const)]);
    if (this.#faults === 'oneCopy') kinds.add('server');
    else if (this.#chance(0.5)) kinds.add(pick(['directory', 'nas', 'server'] as const));
    const jobs = [...kinds].map((kind, index) =>
      this.#job(kind === 'directory' ? this.#directory() : this.#host(kind), index),
    );
    const hosts = jobs.flatMap(({ target }) => (target.kind === 'directory' ? [] : target));
    const server = hosts.find(({ kind }) => kind === 'server');
    const names = ['web', 'db', 'mail', 'wiki'].slice(0, between(Math.max(2, this.#nodes.length), 4));
    // This guest has nothing to do with `pbs.hosted.example.net`.
    if (server?.on === 'hosted' && this.#chance(0.5)) names[1] = 'pbs';
    const isListedByServer = jobs.length === 1 && server?.isMonitored === true;
    return {
      seed: this.#seed,
      layout: this.#layout,
      release: this.#chance(0.2) ? '8.4' : '9.2',
      serverVersion: pick(['4.0', '4.2', '4.2']),
      token: isListedByServer && this.#chance(0.25) ? 'watching' : 'operating',
      nodes: this.#nodes,
      hasTank: this.#hasTank,
      historyDays: this.#historyDays,
      guests: [
        ...names.map((name, index) => this.#guest(name, index)),
        ...hosts.flatMap(({ guest }) => guest ?? []),
      ],
      jobs,
      copies: server === undefined || server.on === 'hosted' ? [] : this.#copies(server),
    };
  }

  #chance(probability: number): boolean {
    return this.#random.next() < probability;
  }

  #stoppage<const Kind>(probability: number, kinds: readonly Kind[]): Stoppage<Kind> | null {
    if (this.#faults !== 'any' || !this.#chance(probability)) return null;
    return { kind: this.#random.pick(kinds), days: this.#random.between(1, this.#historyDays - 1) };
  }

  #disk(key: string, gib: number): DiskPlan {
    const storage = this.#hasTank && this.#chance(0.4) ? 'tank' : mainStorages[this.#layout];
    return {
      key,
      storage,
      gib,
      ageDays: this.#historyDays,
      includedDays: this.#historyDays,
      isReplicated: true,
    };
  }

  #dataDisk(key: string): DiskPlan {
    const { pick, between } = this.#random;
    const ageDays = pick([0, between(1, this.#historyDays), this.#historyDays, this.#historyDays]);
    const includedDays = pick([null, 0, ageDays, ageDays, ageDays]);
    return { ...this.#disk(key, between(20, 200)), ageDays, includedDays, isReplicated: this.#chance(0.7) };
  }

  #guest(name: string, index: number): GuestPlan {
    const type = this.#random.pick(['qemu', 'lxc'] as const);
    const [systemKey, ...dataKeys] = diskKeys[type];
    const node = this.#nodes[index % this.#nodes.length] ?? firstNode;
    const guest = {
      vmid: 100 + index,
      type,
      name,
      node,
      hasAgent: this.#chance(0.7),
      isInJobs: index === 0 || this.#chance(0.9),
      disks: [
        this.#disk(systemKey, 16),
        ...dataKeys.filter(() => this.#chance(0.25)).map((key) => this.#dataDisk(key)),
      ],
    };
    if (this.#layout !== 'replicated' || this.#chance(0.2)) return guest;
    const failingDays = this.#stoppage(0.25, ['fails'])?.days ?? 0;
    return { ...guest, replication: { target: node === firstNode ? 'pve2' : firstNode, failingDays } };
  }

  #directory(): DirectoryPlan {
    const places: DirectoryPlan['on'][] = ['local', 'local', 'systemFolder', 'managedDisk', 'mountedDisk'];
    if (this.#hasTank) places.push('dataset', 'dataset');
    const on = this.#random.pick(places);
    const mayBeMarked = on === 'dataset' || on === 'mountedDisk';
    return {
      kind: 'directory',
      on,
      hasQuota: on === 'dataset' && this.#chance(0.5),
      isMarkedAsMountPoint: on === 'managedDisk' || (mayBeMarked && this.#chance(0.5)),
    };
  }

  #host(kind: HostPlan['kind']): HostPlan {
    const { pick } = this.#random;
    const isServer = kind === 'server';
    const on = pick<HostPlan['on']>(
      isServer ? ['machine', 'hosted', 'node', 'guest', 'guest'] : ['machine', 'machine', 'guest'],
    );
    const common = {
      kind,
      on,
      guest: null,
      besideStorage: null,
      isMonitored: isServer && this.#chance(0.75),
    };
    if (on === 'hosted')
      return { ...common, hostName: 'cust17', ip: '203.0.113.40', address: 'pbs.hosted.example.net' };
    if (on === 'node') {
      const ip = pick(addressesOf(firstNode));
      const besideStorage = pick([null, this.#hasTank ? 'tank' : 'local']);
      return {
        ...common,
        besideStorage,
        hostName: firstNode,
        ip,
        address: pick([ip, ip, `${firstNode}.lan`]),
      };
    }
    const hostName = pick(isServer ? ['pbs', 'vault'] : ['nas', 'files']);
    const ip = isServer ? '192.0.2.61' : '192.0.2.60';
    const guest = on === 'guest' ? this.#hostGuest(isServer ? 110 : 111, hostName) : null;
    return { ...common, guest, hostName, ip, address: pick([ip, ip, `${hostName}.lan`]) };
  }

  #hostGuest(vmid: number, hostName: string): GuestPlan {
    const type = this.#random.pick(['qemu', 'qemu', 'lxc'] as const);
    const [systemKey, dataKey] = diskKeys[type];
    return {
      vmid,
      type,
      // Only a container's name is always its host name.
      name: type === 'qemu' && this.#chance(0.25) ? `infra-${vmid}` : hostName,
      node: this.#random.pick(this.#nodes),
      hasAgent: this.#chance(0.6),
      isInJobs: false,
      disks: [
        this.#disk(systemKey, 16),
        { ...this.#disk(dataKey, this.#random.between(400, 700)), includedDays: null },
      ],
    };
  }

  #job(target: JobPlan['target'], index: number): JobPlan {
    const { pick, between } = this.#random;
    return {
      storage:
        target.on === 'local' ? 'local' : { directory: 'dumps', nas: 'nas', server: 'pbs' }[target.kind],
      target,
      hour: index * 10 + between(1, 6),
      retention: pick(['keep-last=1', 'keep-last=3', 'keep-last=7', 'keep-last=3,keep-weekly=4']),
      failedOnceDay: between(2, 60),
      stoppage: this.#stoppage(0.4, ['fails', 'failsForOneGuest', 'hangs', 'neverStarts']),
    };
  }

  #copies(server: HostPlan): CopyPlan[] {
    const { pick } = this.#random;
    const offsiteKind = server.isMonitored && this.#chance(0.5) ? 'push' : 'pull';
    const allKinds = [offsiteKind, 'removable', 's3'] as const;
    const faults = ['fails', 'hangs', 'unscheduled'] as const;
    const isOnlyFault = this.#faults === 'oneCopy';
    const kinds = isOnlyFault
      ? [pick([offsiteKind, ...allKinds] as const)]
      : allKinds.filter((kind) => this.#chance(kind === offsiteKind ? 0.5 : 0.25));
    return kinds.map((kind) => {
      const stoppage = isOnlyFault
        ? { kind: pick(faults), days: this.#random.between(20, this.#historyDays - 1) }
        : this.#stoppage(0.6, faults);
      let presence: CopyPlan['presence'] = 'present';
      if (kind === 'push' && this.#chance(0.4)) presence = 'leaves';
      if (kind === 'removable')
        presence = stoppage?.kind === 'fails' ? 'neverSeen' : pick(['present', 'leaves', 'leaves'] as const);
      return {
        kind,
        isMonitored: kind === offsiteKind ? this.#chance(0.85) : server.isMonitored,
        presence: stoppage?.kind === 'hangs' ? 'present' : presence,
        keptBackups: pick([2, 14]),
        stoppage,
      };
    });
  }
}

const diskKeys = { qemu: ['scsi0', 'scsi1', 'virtio2'], lxc: ['rootfs', 'mp0', 'mp1'] } as const;
