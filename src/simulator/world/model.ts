import type { LrmRecord, ManagerRecord } from '../../ha/haRecords.ts';
import type { SimCeph } from './cephModel.ts';
import type { GuestType } from './guestType.ts';
import type { SimPackages } from './packages.ts';
import type { Release } from './release.ts';
import { moveLocalVolumes, type SimReplicationJob } from './replicas.ts';
import type { SimStorage } from './storage.ts';
import type { TaskStore } from './tasks.ts';
import type { VolumeStore } from './volumes.ts';

/** The data model of a simulated cluster. */

/** The requested states of an HA resource. */
export const requestStates = ['started', 'stopped', 'disabled', 'ignored', 'enabled'] as const;
export type RequestState = (typeof requestStates)[number];

export type DisarmMode = 'freeze' | 'ignore';

/** The manager status file, with Proxmox's key names. `timestamp` is in wall-clock seconds. */
export interface ManagerStatus extends Omit<ManagerRecord, 'node_request'> {
  master_node: string;
  timestamp: number;
  /** Absent when no node has a pending request. */
  node_request?: ManagerRecord['node_request'];
}

/** The status file of one node's local resource manager, with Proxmox's key names. `timestamp` is in seconds. */
export type LrmStatus = Required<LrmRecord>;

/** A section of the HA resources file. Options that are not set are absent. */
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

/** The content of the cluster file system. An isolated node keeps a frozen copy. */
export interface ClusterStore {
  /** `null` if HA has never been used. */
  managerStatus: ManagerStatus | null;
  /** By node name. */
  lrmStatus: Map<string, LrmStatus>;
  /** In file order. */
  resources: Map<string, HaResource>;
  groups: Map<string, HaGroup>;
  rules: Map<string, HaRule>;
  /** The node that has each guest's configuration. */
  guestNodes: Map<number, string>;
  /** Commands queued for the HA manager. */
  crmCommands: string[];
}

export type NodePower = 'on' | 'off' | 'booting';

/** A ZFS pool, a volume group or a plain file system, on disks of its own. */
export interface SimPool {
  readonly kind: 'zfs' | 'lvm' | 'ext4';
  readonly name: string;
  /** Device names, such as `sda`. A ZFS pool is a mirror of two. */
  readonly disks: readonly string[];
  readonly sizeBytes: number;
  readonly usedBytes: number;
  /** Whether it has the node's root file system. */
  readonly holdsSystem: boolean;
  /** Whether Proxmox has created the file system, which it then mounts below `/mnt/pve`. */
  readonly hasMountUnit?: boolean;
  /** `limitBytes` is a dataset's quota, or the size of a logical volume. */
  readonly storages: {
    readonly name: string;
    readonly usedBytes: number;
    readonly limitBytes?: number | undefined;
  }[];
}

/** An entry of a node's journal. */
export interface JournalEntry {
  readonly atMs: number;
  /** The identifier and the message, such as `systemd[1]: Started …`. */
  readonly text: string;
  /** The syslog priority. Default: 6 (info). */
  readonly priority?: number;
}

/** A boot that has ended. */
export interface PastBoot {
  readonly bootedAtMs: number;
  readonly endedAtMs: number;
  readonly kernel: string;
}

/** One node of a cluster. */
export interface SimNode {
  readonly name: string;
  /** 0 on a standalone node. */
  readonly nodeId: number;
  readonly ip: string;
  /** The MAC address for Wake-on-LAN; null if not configured. */
  readonly wakeOnLanMac: string | null;
  isArm: boolean;
  readonly votes: number;
  readonly cores: number;
  readonly memoryBytes: number;
  rootBytes: number;
  /** The pools below its local storages. By default, the sizes of its storages are unrelated. */
  pools?: readonly SimPool[];
  /** Its address on a second interface, which only its network list shows. */
  secondAddress?: string;
  readonly cpuModel: string;
  /** The seed of the node's simulated load curve. */
  readonly loadSeed: number;
  power: NodePower;
  /** Isolated from the other nodes, whether or not it is running. */
  isolated: boolean;
  /** Whether only Corosync's network has failed, so that other nodes can still forward requests to it. */
  isCorosyncLinkDown?: boolean;
  /** Whether only the network of its API has failed. It stays a member. */
  isManagementLinkDown?: boolean;
  /**
   * Its member list and that list's quorum flag while Corosync is stopped, because nothing updates them. `null` if Corosync
   * has not run since the boot, which leaves the node without a member list.
   */
  frozenMembers?: { readonly online: ReadonlySet<string>; readonly quorate: boolean } | null | undefined;
  /** The status of all guests when it left the main partition. Later reports do not cross the partition. */
  frozenBroadcasts?: ReadonlyMap<number, SimGuest['broadcast']> | undefined;
  /** Whether Corosync counts it as a member of the main partition. */
  member: boolean;
  /** When contact with the main partition was lost; null while there is contact. */
  lostAtMs: number | null;
  /** When the kernel last killed a guest for lack of memory. */
  outOfMemoryAtMs: number | null;
  /** When the current boot began. */
  bootedAtMs: number;
  /** What it has logged besides its tasks, and its earlier boots. */
  journal?: readonly JournalEntry[];
  pastBoots?: readonly PastBoot[];
  /** When a booting node will be up. */
  readyAtMs: number;
  /** The node's last copy of the cluster file system; null while the node is in the main partition. */
  frozenStore: ClusterStore | null;
  /** CPU usage from 0 to 1, refreshed with the node's statistics. */
  cpu: number;
  usedMemoryBytes: number;
  usedRootBytes: number;
  diskFaults: DiskFaults;
  /** How far `/time` is ahead of the true time. */
  clockOffsetSeconds?: number | undefined;
  stoppedServices?: readonly string[] | undefined;
  readonly packages: SimPackages;
  /** `compress` in the node's `vzdump.conf`. */
  backupCompression?: string;
  /** `remove` in the node's `vzdump.conf`. */
  backupRemove?: 0 | 1;
  /** When the node refreshes its statistics next. */
  nextStatsAtMs: number;
  /** The last broadcast of pvestatd, which the cluster repeats until it expires. Omitted before the first step. */
  report?: { readonly atMs: number; readonly uptimeSeconds: number };
  isPvestatdStopped?: boolean;
  /** Whether pvestatd reports the node but not its guests, as it does at first on a busy node. */
  isGuestReportDelayed?: boolean;
  /** Its TLS certificate in PEM format; empty if the node does not serve HTTPS. */
  certificate: string;
  /** The SHA-256 fingerprint of its certificate, as colon-separated hex. */
  fingerprint: string;
}

/** A snapshot of a guest, under its name in {@link SimGuest.snapshots}. */
export interface SimSnapshot {
  /** Whether the guest has failed over to a replica that lacks it. */
  isMissing?: boolean;
  readonly takenAtSeconds: number;
  readonly description: string;
  readonly includesMemory: boolean;
  /** The snapshot that was current when this one was taken. */
  parent: string | null;
  readonly config: ReadonlyMap<string, string>;
}

/** One virtual machine or container. */
export interface SimGuest {
  /** The `uid` of the backup whose restore has failed, which a retry may still adopt. */
  pendingUid?: string | undefined;
  readonly vmid: number;
  readonly type: GuestType;
  /** Which guest it really is. A restore keeps this under any VMID, and a clone does not. No route reports it. */
  identity: string;
  /** The active configuration. The lock and the template flag are stored separately. */
  readonly config: Map<string, string>;
  /** Changes that take effect at the next start; null deletes a key. */
  readonly pending: Map<string, string | null>;
  readonly snapshots: Map<string, SimSnapshot>;
  // Derived from the configuration by refreshDerivedFields.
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
  /** The guest's average CPU usage, as a fraction of its cores. */
  averageCpu: number;
  readonly loadSeed: number;
  readonly createdAtMs: number;
  lock: string | null;
  /** QEMU run state or container state. */
  status: string;
  startedAtMs: number | null;
  /** The QEMU version and machine type of a running VM, if they may differ from those of a new start. */
  keptQemu?: string | undefined;
  keptMachine?: string | undefined;
  pid: number;
  cpu: number;
  usedMemoryBytes: number;
  usedDiskBytes: number;
  /** The usage of its root file system from 0 to 1, if a fault has set it. */
  filesystemRatio?: number | undefined;
  /** The usage of a VM's other file systems from 0 to 1, by mount point. */
  otherFilesystems?: Readonly<Record<string, number>>;
  /** Its IPv4 address. By default, it derives from the cluster and the VMID. */
  address?: string;
  /** The host name that its agent reports. Default: its name. */
  hostName?: string;
  isAgentStopped?: boolean | undefined;
  /** The error with which its agent responds to a thaw. */
  thawError?: string | undefined;
  /** Whether its QEMU process does not respond, so that Proxmox omits what only QEMU knows. */
  isHung?: boolean;
  netInBytes: number;
  netOutBytes: number;
  diskReadBytes: number;
  diskWriteBytes: number;
  /** The last status that its node broadcast; null before the first broadcast. */
  broadcast: GuestBroadcast | null;
}

/**
 * The guest status that pvestatd broadcasts every 10s, with the API's key names. Cluster-wide lists use only this, so
 * they can show a stopped guest as running.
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
  /** The memory used on the host (Proxmox VE 9 and later). */
  readonly memhost?: number;
}

export type QdeviceState = 'none' | 'connected' | 'disconnected';

/** Simulated delays in wall-clock milliseconds: the real delays divided by the speed. */
export interface Timings {
  readonly stepMs: number;
  /** One simulated second. */
  readonly secondMs: number;
  /** The time from a node failure until the others mark it offline: Corosync's token and consensus timeouts. */
  readonly membershipMs: number;
  /** How long pveproxy tries to connect to a node that has just failed. */
  readonly connectTimeoutMs: number;
  /** The time until a connection fails with "no route to host". */
  readonly noRouteMs: number;
  /** The time from a shutdown request to the `stopall` task, which is two seconds on a real node. */
  readonly shutdownDelayMs: number;
  /** How long that task takes. The node stays online meanwhile. */
  readonly stopAllMs: number;
  readonly bootMs: number;
  readonly guestStartMs: number;
  readonly guestStopMs: number;
  readonly migrationMinMs: number;
  readonly migrationMaxMs: number;
  /** The time to create a guest's configuration and empty volumes. */
  readonly guestCreateMs: number;
  readonly guestDestroyMs: number;
  /** The time to copy volumes. */
  readonly copyMsPerGib: number;
  readonly statsMs: number;
  /** The age at which an LRM or master timestamp counts as dead. */
  readonly staleMs: number;
  /** The age at which broadcast statistics expire. */
  readonly statsExpiryMs: number;
}

/** Timings of a real cluster divided by `speed`. */
export function timingsFor(speed: number): Timings {
  const scale = (ms: number): number => ms / speed;
  return {
    stepMs: Math.max(20, scale(1000)),
    secondMs: scale(1000),
    membershipMs: scale(8000),
    connectTimeoutMs: scale(30_000),
    noRouteMs: scale(7000),
    shutdownDelayMs: 0,
    stopAllMs: 0,
    bootMs: scale(40_000),
    guestStartMs: scale(4000),
    guestStopMs: scale(5000),
    migrationMinMs: scale(15_000),
    migrationMaxMs: scale(30_000),
    guestCreateMs: scale(3000),
    guestDestroyMs: scale(3000),
    copyMsPerGib: scale(700),
    statsMs: scale(10_000),
    // Timestamps are whole seconds, so a shorter age cannot be measured.
    staleMs: Math.max(1500, scale(30_000)),
    statsExpiryMs: scale(300_000),
  };
}

/** A scheduled backup job. */
export interface SimBackupJob {
  readonly id: string;
  /** The name of the target storage; `null` if the job writes to a plain directory. */
  readonly storage: string | null;
  /** When it is due next, in epoch milliseconds. Without `schedule`, it repeats daily at the same time. */
  nextRunMs: number;
  readonly schedule?: string;
  readonly isDisabled?: boolean;
  /** The settings that do not affect a simulated run, once the job has been written through the API. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Selects these guests instead of all guests. */
  readonly vmids?: readonly number[];
  /** Limits the job to one node. */
  readonly node?: string;
  /** Selects the guests of a pool instead of all guests. */
  readonly pool?: string;
  /** The job includes all other guests. */
  readonly excludedVmids?: readonly number[];
  /** The job's `prune-backups`, which each run then applies. Default: that of its settings, or else of its storage. */
  readonly retention?: string;
}

/** The complete state of one simulated cluster. */
export interface SimCluster {
  readonly name: string;
  release: Release;
  /** A single node outside any cluster. */
  readonly standalone: boolean;
  /** Its index among the simulated clusters, which keeps their MAC addresses apart. */
  readonly position: number;
  /** The version of the Corosync configuration, which lists nodes, votes and the quorum device. */
  configVersion: number;
  /** The nodes' offset from UTC. Status texts use local time; timestamps do not. */
  readonly utcOffsetMinutes: number;
  /** PEM of the authority that signs the certificates of its nodes; empty over plain HTTP. */
  caCertificatePem: string;
  /** When a reinstallation created a new authority. The listeners keep their certificates. */
  reinstalledAtMs?: number | undefined;
  /** Cluster resource scheduler: `basic`, `static` or `dynamic`. */
  readonly scheduler: 'basic' | 'static' | 'dynamic';
  /** What HA does with its resources when their node shuts down. */
  /** `ha-auto-rebalance`, which has no effect with the basic scheduler. */
  rebalances: boolean;
  shutdownPolicy: 'conditional' | 'freeze' | 'failover' | 'migrate';
  /** The datacenter's option `next-id`. The bound `upper` is exclusive. Only 9.3 has `unique` and `enforce`. */
  nextId?: Readonly<Partial<Record<'lower' | 'upper' | 'unique' | 'enforce', number>>> | undefined;
  /** The VMIDs of the guests that were removed. */
  readonly formerVmids: Set<number>;
  /** The datacenter's option `token-policy`, as the API returns it. */
  tokenPolicy?: Readonly<Record<string, string | number>> | undefined;
  /** Tag color overrides: `rrggbb`, optionally followed by a colon and the text color. */
  readonly tagColors: Readonly<Record<string, string>>;
  /** VLANs in which every node has an interface of its own. */
  readonly nodeVlans: readonly number[];
  /** Bridges and SDN vnets that exist on the listed nodes only. Any other bridge that a guest uses exists on all nodes. */
  readonly bridgeNodes: Map<string, readonly string[]>;
  /** The SDN VNets, by name. */
  readonly vnets: Map<string, { readonly isVlanAware: boolean }>;
  /** PCI, USB and directory mappings by name. A mapping that is not listed exists on no node. */
  readonly deviceMappings: Map<
    string,
    {
      /** Default: `pci`. */
      readonly kind?: 'pci' | 'usb' | 'dir';
      readonly nodes: readonly string[];
      readonly isLiveMigratable?: boolean;
      /** Why its device no longer matches the hardware. */
      readonly error?: string;
    }
  >;
  readonly timings: Timings;
  readonly nodes: Map<string, SimNode>;
  readonly guests: Map<number, SimGuest>;
  readonly storages: SimStorage[];
  readonly volumes: VolumeStore;
  /** Null if no storage uses a Ceph cluster on its own nodes. */
  readonly ceph: SimCeph | null;
  readonly pools: Map<string, string>;
  /** The replication jobs. */
  readonly replications: SimReplicationJob[];
  /** Empty if no storage accepts backups. */
  backupJobs: SimBackupJob[];
  /** The datacenter's option `enable`, which a new installation lacks. */
  isFirewallEnabled?: boolean | undefined;
  /** The guests by node. {@link moveGuest} keeps this index in sync with `store.guestNodes`. */
  readonly guestsByNode: Map<string, Set<SimGuest>>;
  readonly tasks: TaskStore;
  readonly store: ClusterStore;
  qdevice: QdeviceState;
  /** Whether the nodes omit the quorum device, as they do while `corosync-qdevice` is stopped. */
  isQdeviceHidden?: boolean | undefined;
  /** The expiration date that the user list reports for tokens, in epoch seconds. */
  tokenExpirySeconds?: number | undefined;
  /** The main partition has quorum. */
  quorate: boolean;
  /** Incremented in every step. Large responses are cached per revision. */
  revision: number;
}

/** `vm:101` for a VM, `ct:201` for a container. */
export function sidOf(guest: Pick<SimGuest, 'type' | 'vmid'>): string {
  return `${guest.type === 'qemu' ? 'vm' : 'ct'}:${guest.vmid}`;
}

/** Returns the guest with this HA service ID, if it exists. */
export function guestOfSid(cluster: SimCluster, sid: string): SimGuest | undefined {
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
    crmCommands: [...store.crmCommands],
  };
}

/** Moves a guest's configuration to a node, along with its local volumes unless they are left behind. */
export function moveGuest(cluster: SimCluster, guest: SimGuest, node: string, leavesVolumes = false): void {
  const from = cluster.store.guestNodes.get(guest.vmid);
  if (from !== undefined) {
    cluster.guestsByNode.get(from)?.delete(guest);
    moveLocalVolumes(cluster, guest, from, node, leavesVolumes);
  }
  cluster.store.guestNodes.set(guest.vmid, node);
  let guests = cluster.guestsByNode.get(node);
  if (guests === undefined) {
    guests = new Set();
    cluster.guestsByNode.set(node, guests);
  }
  guests.add(guest);
}

/** The simulated faults of a node's disks. */
export interface DiskFaults {
  /** The state of its ZFS pools, such as `DEGRADED`. */
  readonly poolHealth?: string;
  /** The permanent errors of its ZFS pools, and the checksum errors of their second disk. */
  readonly dataErrors?: number;
  readonly checksumErrors?: number;
  /** The state of its pools' spare, such as `INUSE`. By default, they have none. */
  readonly spareState?: string;
  /** The usage of its root file system, from 0 to 1. */
  readonly systemDiskRatio?: number;
  /** The SMART result and the remaining endurance of its second disk. */
  readonly smartHealth?: string;
  readonly remainingLifePercent?: number;
  /** Makes its second disk a SATA disk with this many unreadable sectors. */
  readonly pendingSectors?: number;
  /** The state of the disk that is left in a degraded mirror. */
  readonly survivorState?: string;
  /** The metadata usage of its thin pools, from 0 to 1. */
  readonly metadataRatio?: number;
}
