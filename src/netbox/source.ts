import type { FleetRecords } from '../contract/model/fleet.ts';

/** A disk of a guest as its configuration names it. CD-ROM and cloud-init drives are none. */
export interface GuestDisk {
  /** Configuration key: `scsi0`, `rootfs`, … */
  readonly key: string;
  readonly sizeBytes: number;
  /** `null` for a path of the node. */
  readonly storage: string | null;
  /** `qcow2`, `raw`, …; `null` where the configuration does not tell. */
  readonly format: string | null;
}

/** A network card of a guest. */
export interface GuestNic {
  /** Name in NetBox: the configuration key of a VM's card (`net0`), the name inside a container (`eth0`). */
  readonly name: string;
  /** Upper-case pairs parted by colons; `null` when the configuration names none. */
  readonly mac: string | null;
  /** False when the cable is pulled out in Proxmox (`link_down`). */
  readonly enabled: boolean;
  /** What it is plugged into: an interface of its node, or a VNet. */
  readonly bridge: string | null;
  /** Its VLAN tag. */
  readonly vlan: number | null;
  /**
   * Addresses with their prefix length, as the guest reports them or its configuration fixes them, link-local ones left out.
   * `null`: nobody reported, which is not the same as none.
   */
  readonly addresses: readonly string[] | null;
}

/** An interface as a guest itself knows it. */
export interface InsideInterface {
  readonly name: string;
  readonly mac: string | null;
  /** With their prefix length; loopback and link-local ones left out. */
  readonly addresses: readonly string[];
}

/** What cloud-init is given. */
export interface CloudInit {
  readonly user: string | null;
  /** Public keys, one on each line. */
  readonly sshKeys: string | null;
  /** Of the first card: `ip=dhcp`. */
  readonly ipConfig: string | null;
}

/** What of a guest is read beside the fleet's records: its configuration and what its agent reports. */
export interface GuestParts {
  /** As configured. Lists of Proxmox know a name some seconds later. `null`: the configuration gives none. */
  readonly name: string | null;
  /** SMBIOS UUID of a VM, in lower case. */
  readonly uuid?: string | null;
  /** `null` when a disk of the configuration could not be understood: the others are not the whole then. */
  readonly disks: readonly GuestDisk[] | null;
  readonly nics: readonly GuestNic[];
  /** What the agent of a machine reports; `null` when it did not. */
  readonly inside: readonly InsideInterface[] | null;
  readonly cloudInit: CloudInit | null;
  readonly searchDomain: string | null;
  /** Name that the guest gives itself; `null` when nobody reported. */
  readonly hostName: string | null;
  /** Proxmox's word for the operating system (`l26`, `win11`, `debian`, …). */
  readonly osType: string | null;
  readonly startsOnBoot: boolean;
  /** Machines only: whether their agent is switched on. */
  readonly hasAgent: boolean;
  /** Containers only. */
  readonly isUnprivileged: boolean;
  /** Notes of the guest, as written there. */
  readonly notes: string | null;
  /** `null`: were not read. */
  readonly snapshots: readonly GuestSnapshot[] | null;
}

/** Epoch seconds; `null`: nobody reported. */
export type Seconds = number | null;

export interface GuestSnapshot {
  readonly name: string;
  readonly description: string | null;
  readonly atS: Seconds;
  readonly parent: string | null;
}

/**
 * What only the plugin keeps of a cluster. `null`: was not read. Names of a storage's settings are those of Proxmox, but for
 * `storage_type`, and with `_` for `-`.
 */
export interface ClusterExtras {
  readonly storages:
    | readonly ({ readonly name: string } & Readonly<Record<string, string | number | boolean | null>>)[]
    | null;
  /** Those that could be seen. */
  readonly backups: readonly GuestBackup[];
  /** Whether there are no others. */
  readonly hasAllBackups: boolean;
  /** The last ones that have ended. */
  readonly tasks: readonly GuestTask[] | null;
  readonly replications: readonly ReplicationJob[] | null;
  readonly backupJobs: readonly BackupJob[] | null;
}

export interface GuestBackup {
  readonly volume: string;
  readonly storage: string;
  readonly vmid: number;
  readonly atS: Seconds;
  readonly sizeBytes: number | null;
  readonly format: string | null;
  readonly subtype: string | null;
  readonly notes: string | null;
  readonly verification: string | null;
}

export interface GuestTask {
  readonly upid: string;
  readonly node: string;
  readonly type: string;
  readonly vmid: number;
  readonly user: string;
  readonly startS: number;
  readonly endS: Seconds;
  /** `OK`, or what went wrong. */
  readonly result: string;
}

export interface ReplicationJob {
  readonly id: string;
  readonly vmid: number;
  readonly number: number;
  readonly target: string;
  readonly source: string | null;
  readonly schedule: string | null;
  readonly comment: string | null;
  readonly isOff: boolean;
}

export interface BackupJob {
  readonly id: string;
  readonly isOn: boolean;
  readonly schedule: string | null;
  readonly storage: string | null;
  readonly node: string | null;
  /** VMIDs, or `all`, or the pool. */
  readonly selection: readonly string[];
  readonly comment: string | null;
}

/** A network interface of a node (`/nodes/{node}/network`). */
export interface NodeInterface {
  readonly name: string;
  /** Proxmox's word: `eth`, `bridge`, `bond`, `vlan`, `OVSBridge`, … */
  readonly type: string;
  readonly active: boolean;
  /** Number of the VLAN that it is in. */
  readonly vlan: number | null;
  /** With their prefix length. */
  readonly addresses: readonly string[];
}

/** Something that was to be read and could not be, in a sentence for people. */
export interface Unread {
  readonly unread: string;
}

/** Everything the wanted NetBox objects are made from. */
export interface FleetSource {
  readonly records: FleetRecords;
  /** By id of the guest's record. */
  readonly guests: ReadonlyMap<string, GuestParts | Unread>;
  /** By id of the node's record. */
  readonly nodes: ReadonlyMap<string, readonly NodeInterface[] | Unread>;
  /** By key of the cluster; nothing where no plugin asks for it. */
  readonly extras: ReadonlyMap<string, ClusterExtras>;
  /** Colours (`rrggbb`) that people chose for tags: by key of the cluster, then by tag. */
  readonly tagColors: ReadonlyMap<string, ReadonlyMap<string, string>>;
}
