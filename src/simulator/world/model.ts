import type { LrmRecord, ManagerRecord } from '../../ha/haRecords.ts';
import type { GuestType } from './guestType.ts';
import type { Release } from './release.ts';
import type { StorageWorld } from './storageWorld.ts';
import type { TaskStore } from './tasks.ts';
import type { VolumeStore } from './volumes.ts';

/** Wanted state of an HA resource. */
export const requestStates = ['started', 'stopped', 'disabled', 'ignored', 'enabled'] as const;
export type RequestState = (typeof requestStates)[number];

export type DisarmMode = 'freeze' | 'ignore';

/** The manager status file, with its own key names; `timestamp` in seconds of the wall's clock. */
export interface ManagerStatus extends Omit<ManagerRecord, 'node_request'> {
  master_node: string;
  timestamp: number;
  /** Absent when nothing is asked of any node. */
  node_request?: ManagerRecord['node_request'];
}

/** The status file of one node's local resource manager, with its own key names; `timestamp` in seconds. */
export type LrmStatus = Required<LrmRecord>;

/** A section of the HA resources file: only what is set. */
export interface HaResource {
  readonly sid: string;
  state?: RequestState;
  max_restart?: number;
  max_relocate?: number;
  group?: string;
  failback?: 0 | 1;
  comment?: string;
}

/** A section of the HA groups file (PVE 8). */
export interface HaGroup {
  readonly group: string;
  /** Node name to priority; priority 0 is not written out. */
  readonly nodes: ReadonlyMap<string, number>;
  readonly restricted?: 1;
  readonly nofailback?: 1;
  readonly comment?: string;
}

/** A section of the HA rules file (PVE 9). */
export type HaRule =
  | {
      readonly type: 'node-affinity';
      readonly rule: string;
      readonly resources: readonly string[];
      readonly nodes: ReadonlyMap<string, number>;
      readonly strict?: 1;
      readonly disable?: 1;
      readonly comment?: string;
    }
  | {
      readonly type: 'resource-affinity';
      readonly rule: string;
      readonly resources: readonly string[];
      readonly affinity: 'positive' | 'negative';
      readonly disable?: 1;
      readonly comment?: string;
    };

/** What the cluster file system holds and therefore what a cut-off node keeps seeing unchanged. */
export interface ClusterStore {
  /** Absent until HA was used once. */
  managerStatus: ManagerStatus | null;
  /** By node name. */
  lrmStatus: Map<string, LrmStatus>;
  /** In file order. */
  resources: Map<string, HaResource>;
  groups: Map<string, HaGroup>;
  rules: Map<string, HaRule>;
  /** Where each guest's configuration lies. */
  guestNodes: Map<number, string>;
}

export type NodePower = 'on' | 'off' | 'booting';

/** One machine of a cluster. */
export interface NodeWorld {
  readonly name: string;
  /** 0 on a standalone node. */
  readonly nodeId: number;
  readonly ip: string;
  /** Where it listens for the signal that wakes it; null when nobody entered that. */
  readonly wakeAddress: string | null;
  readonly votes: number;
  readonly cores: number;
  readonly memoryBytes: number;
  readonly rootBytes: number;
  readonly cpuModel: string;
  readonly loadKey: number;
  power: NodePower;
  /** Cut off from the other nodes, running or not. */
  isolated: boolean;
  /** Member of the main partition, as the membership service has noticed. */
  member: boolean;
  /** When contact with the main partition was lost; null while there is contact. */
  lostAtMs: number | null;
  /** When the present boot began. */
  bootedAtMs: number;
  /** When a booting node will be up. */
  readyAtMs: number;
  /** What the node last saw of the cluster file system; null while it is in the main partition. */
  frozen: ClusterStore | null;
  /** CPU share 0..1, refreshed with the node's statistics. */
  cpu: number;
  usedMemoryBytes: number;
  usedRootBytes: number;
  /** When the node refreshes its statistics next. */
  nextStatsAtMs: number;
  /** PEM of its certificate; empty while nobody can reach the node. */
  certificate: string;
  /** SHA-256 of its certificate in colon form. */
  fingerprint: string;
}

/** A snapshot of a guest, under its name in {@link GuestWorld.snapshots}. */
export interface SnapshotWorld {
  readonly takenAtS: number;
  readonly description: string;
  readonly withMemory: boolean;
  /** Snapshot that the guest stood on when this one was taken. */
  parent: string | null;
  readonly config: ReadonlyMap<string, string>;
}

/** One virtual machine or container. */
export interface GuestWorld {
  readonly vmid: number;
  readonly type: GuestType;
  /** The configuration file: what is in force now. Lock and template flag are kept apart. */
  readonly config: Map<string, string>;
  /** Changes that wait for the guest's next start; null for a key that goes away. */
  readonly pending: Map<string, string | null>;
  readonly snapshots: Map<string, SnapshotWorld>;
  // What lists show of the configuration; refreshFacts keeps it in line.
  name: string;
  tags: readonly string[];
  pool: string | null;
  template: boolean;
  protected: boolean;
  cores: number;
  memoryBytes: number;
  diskBytes: number;
  onboot: boolean;
  description: string | null;
  osType: string;
  /** Share of its cores the guest uses on average. */
  busyness: number;
  readonly loadKey: number;
  readonly createdAtMs: number;
  lock: string | null;
  /** QEMU run state or container state. */
  status: string;
  startedAtMs: number | null;
  pid: number;
  cpu: number;
  usedMemoryBytes: number;
  usedDiskBytes: number;
  netInBytes: number;
  netOutBytes: number;
  diskReadBytes: number;
  diskWriteBytes: number;
  /** What the cluster was last told of it; null until its node did so for the first time. */
  broadcast: GuestBroadcast | null;
}

/**
 * What pvestatd of a guest's node tells all nodes every ten seconds, with the key names of the API. Lists of the whole
 * cluster know no more, so that they show a guest as running that was stopped since.
 */
export interface GuestBroadcast {
  readonly status: string;
  readonly name: string;
  readonly template: 0 | 1;
  readonly maxcpu: number;
  readonly cpu: number;
  readonly maxmem: number;
  readonly mem: number;
  readonly maxdisk: number;
  readonly disk: number;
  readonly netin: number;
  readonly netout: number;
  readonly diskread: number;
  readonly diskwrite: number;
  readonly uptime: number;
  /** Since release 9. */
  readonly memhost?: number;
}

export type QdeviceState = 'none' | 'connected' | 'disconnected';

/** Delays of the behaviour in milliseconds of wall time; all real delays divided by the speed. */
export interface Timings {
  readonly stepMs: number;
  /** A second by the clocks of the cluster. */
  readonly secondMs: number;
  /** From the loss of a node until the others take it for offline: token and consensus of corosync. */
  readonly membershipMs: number;
  /** How long pveproxy waits for a node that was there a moment ago. */
  readonly connectTimeoutMs: number;
  /** How long the network takes to say that nobody is there. */
  readonly noRouteMs: number;
  readonly bootMs: number;
  readonly guestStartMs: number;
  readonly guestStopMs: number;
  readonly migrationMinMs: number;
  readonly migrationMaxMs: number;
  /** Making the configuration and the empty volumes of a guest. */
  readonly guestCreateMs: number;
  readonly guestDestroyMs: number;
  /** Copying of volumes. */
  readonly copyMsPerGib: number;
  readonly statsMs: number;
  /** Age at which an LRM or master timestamp reads as dead. */
  readonly staleMs: number;
  /** Age at which broadcast statistics are forgotten. */
  readonly statsExpiryMs: number;
}

/** Timings of a real cluster divided by `speed`. */
export function timingsFor(speed: number): Timings {
  const scaled = (ms: number): number => ms / speed;
  return {
    stepMs: Math.max(20, scaled(1000)),
    secondMs: scaled(1000),
    membershipMs: scaled(8000),
    connectTimeoutMs: scaled(30_000),
    noRouteMs: scaled(7000),
    bootMs: scaled(40_000),
    guestStartMs: scaled(4000),
    guestStopMs: scaled(5000),
    migrationMinMs: scaled(15_000),
    migrationMaxMs: scaled(30_000),
    guestCreateMs: scaled(3000),
    guestDestroyMs: scaled(3000),
    copyMsPerGib: scaled(700),
    statsMs: scaled(10_000),
    // Timestamps are whole seconds, so that a shorter age could not be known.
    staleMs: Math.max(1500, scaled(30_000)),
    statsExpiryMs: scaled(300_000),
  };
}

/** A replication job with how it went; times are epoch seconds. */
export interface ReplicationWorld {
  readonly guest: number;
  readonly target: string;
  lastSync: number;
  failCount: number;
  error?: string;
}

/** Everything there is to know about one simulated cluster. */
export interface ClusterWorld {
  readonly name: string;
  readonly release: Release;
  /** A single node outside any cluster. */
  readonly standalone: boolean;
  /** Version counter of the corosync configuration, in which nodes, their votes and a quorum device stand. */
  configVersion: number;
  /** What the nodes' local time is ahead of UTC; texts use local time, timestamps do not. */
  readonly utcOffsetMinutes: number;
  /** PEM of the authority that signs the certificates of its nodes; empty over plain HTTP. */
  authority: string;
  /** Cluster resource scheduler: `basic`, `static` or `dynamic`. */
  readonly scheduler: 'basic' | 'static' | 'dynamic';
  /** Colours that were chosen for tags: `rrggbb`, and that of the text behind a colon if there is one. */
  readonly tagColors: Readonly<Record<string, string>>;
  /** VLANs in which every node has an interface of its own. */
  readonly nodeVlans: readonly number[];
  /** Bridges and SDN vnets that exist on the listed nodes only. Any other bridge exists wherever a guest uses it. */
  readonly bridgeNodes: Map<string, readonly string[]>;
  /** PCI, USB and directory mappings by name. A mapping that is not listed exists on no node. */
  readonly deviceMappings: Map<
    string,
    { readonly nodes: readonly string[]; readonly isLiveMigratable?: boolean }
  >;
  readonly timings: Timings;
  readonly nodes: Map<string, NodeWorld>;
  readonly guests: Map<number, GuestWorld>;
  readonly storages: readonly StorageWorld[];
  readonly volumes: VolumeStore;
  readonly pools: ReadonlyMap<string, string>;
  /** None at first. They copy nothing; a test says how they go. */
  readonly replications: ReplicationWorld[];
  /** Index over the live store's guest locations; {@link moveGuest} keeps both. */
  readonly guestsByNode: Map<string, Set<GuestWorld>>;
  readonly tasks: TaskStore;
  readonly store: ClusterStore;
  qdevice: QdeviceState;
  /** The main partition has quorum. */
  quorate: boolean;
  /** Raised with every step; answers are computed once per revision. */
  revision: number;
}

/** `vm:101` for a VM, `ct:201` for a container. */
export function sidOf(guest: Pick<GuestWorld, 'type' | 'vmid'>): string {
  return `${guest.type === 'qemu' ? 'vm' : 'ct'}:${guest.vmid}`;
}

/** The guest a service id names, if it exists. */
export function guestOfSid(cluster: ClusterWorld, sid: string): GuestWorld | undefined {
  const guest = cluster.guests.get(Number(sid.slice(sid.indexOf(':') + 1)));
  return guest !== undefined && sidOf(guest) === sid ? guest : undefined;
}

/** Copy of the cluster file system's content, for a node that loses contact. */
export function copyStore(store: ClusterStore): ClusterStore {
  return {
    managerStatus: structuredClone(store.managerStatus),
    lrmStatus: structuredClone(store.lrmStatus),
    resources: structuredClone(store.resources),
    groups: new Map(store.groups),
    rules: new Map(store.rules),
    guestNodes: new Map(store.guestNodes),
  };
}

/** Moves a guest's configuration to a node. */
export function moveGuest(cluster: ClusterWorld, guest: GuestWorld, node: string): void {
  const from = cluster.store.guestNodes.get(guest.vmid);
  if (from !== undefined) {
    cluster.guestsByNode.get(from)?.delete(guest);
    cluster.volumes.moveGuest(guest.vmid, from, node);
  }
  cluster.store.guestNodes.set(guest.vmid, node);
  let guests = cluster.guestsByNode.get(node);
  if (guests === undefined) {
    guests = new Set();
    cluster.guestsByNode.set(node, guests);
  }
  guests.add(guest);
}
