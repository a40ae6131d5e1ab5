import * as z from 'zod';
import { lenientFlag, lenientText, openEnum } from '../lenient.ts';
import { replicaSchema } from './replication.ts';

/** The storages, devices and paths that bind a guest to a node. */

const optionalFlag = z.boolean().optional().catch(undefined);
const optionalNames = z.array(z.string()).optional().catch(undefined);

/** A storage that a guest's configuration refers to. */
export const guestStorageSchema = z.object({
  name: z.string(),
  /**
   * Whether every node sees the same volumes, because the storage is shared or the volume is marked as shared. `null`
   * if no node reports the storage (missing privilege, or it exists nowhere).
   */
  shared: lenientFlag,
  /**
   * The most restrictive use. `disk`: a data disk that the guest needs to start. `cloudInit`: its cloud-init drive.
   * `file`: only ISO images and snippets, which it also needs to start, but which another node may have under the
   * same name.
   */
  use: openEnum(['disk', 'cloudInit', 'file']),
  /** The total size of the guest's disks on it. Absent if the storage is shared or no size is configured. */
  sizeBytes: z.number().optional().catch(undefined),
  /** Whether a disk on it is excluded from replication (`replicate=0`). */
  skipsReplication: optionalFlag,
  /** Whether an ISO image from it is in a drive. */
  hasImage: optionalFlag,
  /** Whether a disk on it is based on a template's disk. Present only for a linked clone. */
  isLinkedClone: optionalFlag,
});
export type GuestStorage = z.infer<typeof guestStorageSchema>;

/** A host device that is passed through to a guest, which prevents live migration. */
export const hostDeviceSchema = z.object({
  /** Configuration key: `hostpci0`, `usb0`, `virtiofs0`, `serial0`, `dev0`, … */
  key: z.string(),
  /** The name of the cluster-wide resource mapping, or `null` for a device of a single node. */
  mapping: lenientText,
});
export type HostDevice = z.infer<typeof hostDeviceSchema>;

/**
 * The local resources that bind a guest to a node, according to its configuration with pending changes applied. If any
 * part cannot be parsed, the whole object is rejected, because a partial list would wrongly suggest that the guest can
 * move.
 */
export const guestLocalResourcesSchema = z.object({
  /** When the configuration was read, epoch milliseconds. */
  readAtMs: z.number(),
  /** Sorted by name. Unused volumes (`unused0`) are ignored. */
  storages: z.array(guestStorageSchema),
  hostDevices: z.array(hostDeviceSchema),
  /** Host paths that are mounted into a container or used as a disk, unless they are marked as shared. */
  hostPaths: z.array(z.string()),
  /**
   * The targets of the guest's enabled replication jobs (`/cluster/replication`). Empty if it is not replicated, and
   * `null` if the jobs were not loaded.
   */
  replicatedTo: z.array(z.string()).nullable().catch(null).default(null),
  /** All replication jobs of the guest with their states. `null` if the jobs were not loaded. */
  replicas: z.array(replicaSchema).nullable().catch(null).default(null),
  /** Whether a disk is based on a template's disk, and so cannot leave a local storage without it. */
  isLinkedClone: lenientFlag,
  /** Whether the guest has a snapshot, which some kinds of migration cannot transfer. */
  hasSnapshot: lenientFlag,
  /** The bridges and SDN vnets of its network devices. */
  bridges: optionalNames,
  /** Sockets times cores of a VM. */
  vcpus: z.number().optional().catch(undefined),
  /** The CPU type of a VM, such as `host`. */
  cpuType: z.string().optional().catch(undefined),
  /** The QEMU machine version that a VM is pinned to, such as `9.2+pve1`. */
  machineVersion: z.string().optional().catch(undefined),
  /** The storages that hold only unused volumes of the guest. A migration also moves those volumes. */
  unusedStorages: optionalNames,
  /** Configuration keys that prevent a live migration but not a start elsewhere, such as `ivshmem`. */
  unmigratableKeys: optionalNames,
});
export type GuestLocalResources = z.infer<typeof guestLocalResourcesSchema>;

/** A storage that a node has (row `storage` of `/cluster/resources`). */
export const nodeStorageSchema = z.object({
  name: z.string(),
  shared: lenientFlag,
  /** Whether it is available now. `null` if the node is not reporting, for example because it is offline. */
  available: lenientFlag,
  /** The Proxmox type of a local storage, such as `lvmthin`. Not every type supports disk migration. */
  type: lenientText,
});
export type NodeStorage = z.infer<typeof nodeStorageSchema>;
