import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientFlag, lenientText, openEnum } from '../../schemas/lenient.ts';
import { replicaSchema } from '../storage/replication.ts';

/** The storages, devices and paths that bind a guest to a node. */

const optionalFlag = z.boolean().optional().catch(undefined);
const optionalNames = z.array(z.string()).optional().catch(undefined);

/** A storage that a guest's configuration refers to. */
export const guestStorageSchema = lazyObject(() => ({
  name: z.string(),
  shared: lenientFlag.describe(
    'Whether every node sees the same volumes, because the storage is shared or the volume is marked as ' +
      'shared. `null` if no node reports the storage (missing privilege, or it exists nowhere).',
  ),
  use: openEnum(['disk', 'cloudInit', 'file']).describe(
    'The most restrictive use. `disk`: a data disk that the guest needs to start. `cloudInit`: its ' +
      'cloud-init drive. `file`: only ISO images and snippets, which it also needs to start, but which ' +
      'another node may have under the same name.',
  ),
  sizeBytes: z
    .number()
    .optional()
    .catch(undefined)
    .describe(
      "The total size of the guest's disks on it. Absent if the storage is shared or no size is configured.",
    ),
  skipsReplication: optionalFlag.describe(
    'Whether a disk on it is excluded from replication (`replicate=0`), or is named after another VMID.',
  ),
  hasImage: optionalFlag.describe('Whether an ISO image from it is in a drive.'),
  isLinkedClone: optionalFlag.describe(
    "Whether a disk on it is based on a template's disk. Present only for a linked clone.",
  ),
}));
export type GuestStorage = z.infer<typeof guestStorageSchema>;

/** A host device that is passed through to a guest, which prevents live migration. */
export const hostDeviceSchema = lazyObject(() => ({
  key: z.string().describe('Configuration key: `hostpci0`, `usb0`, `virtiofs0`, `serial0`, `dev0`, …'),
  mapping: lenientText.describe(
    'The name of the cluster-wide resource mapping, or `null` for a device of a single node.',
  ),
}));
export type HostDevice = z.infer<typeof hostDeviceSchema>;

/**
 * The local resources that bind a guest to a node, according to its configuration with pending changes applied. If any
 * part cannot be parsed, the whole object is rejected, because a partial list would wrongly suggest that the guest can
 * move.
 */
export const guestLocalResourcesSchema = lazyObject(() => ({
  readAtMs: z.number().describe('When the configuration was read, epoch milliseconds.'),
  storages: z.array(guestStorageSchema).describe('Sorted by name. Unused volumes (`unused0`) are ignored.'),
  hostDevices: z.array(hostDeviceSchema).describe('The devices of its node that it uses directly.'),
  hostPaths: z
    .array(z.string())
    .describe(
      'Host paths that are mounted into a container or used as a disk, unless they are marked as shared.',
    ),
  replicatedTo: z
    .array(z.string())
    .nullable()
    .catch(null)
    .default(null)
    .describe(
      "The targets of the guest's enabled replication jobs (`/cluster/replication`). Empty if it is not " +
        'replicated, and `null` if the jobs were not loaded.',
    ),
  replicas: z
    .array(replicaSchema)
    .nullable()
    .catch(null)
    .default(null)
    .describe('All replication jobs of the guest with their states. `null` if the jobs were not loaded.'),
  isLinkedClone: lenientFlag.describe(
    "Whether a disk is based on a template's disk, and so cannot leave a local storage without it.",
  ),
  hasSnapshot: lenientFlag.describe(
    'Whether the guest has a snapshot, which some kinds of migration cannot transfer.',
  ),
  hasUid: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present if it has a `uid`, which an older node would drop.'),
  bridges: optionalNames.describe('The bridges and SDN vnets of its network devices.'),
  vcpus: z.number().optional().catch(undefined).describe('Sockets times cores of a VM.'),
  cpuType: z.string().optional().catch(undefined).describe('The CPU type of a VM, such as `host`.'),
  cpuFlags: optionalNames.describe('The CPU flags that a VM requires in addition to those of its type.'),
  machineVersion: z
    .string()
    .optional()
    .catch(undefined)
    .describe('The QEMU machine version that a VM is pinned to, such as `9.2+pve1`.'),
  unusedStorages: optionalNames.describe(
    'The storages that hold only unused volumes of the guest. A migration also moves those volumes.',
  ),
  foreignVolumes: optionalNames.describe(
    'The volumes that another VMID owns. On a local storage, they prevent a migration.',
  ),
  unmigratableKeys: optionalNames.describe(
    'Configuration keys that prevent a live migration but not a start elsewhere, such as `ivshmem`.',
  ),
}));
export type GuestLocalResources = z.infer<typeof guestLocalResourcesSchema>;

/** A storage that a node has (row `storage` of `/cluster/resources`). */
export const nodeStorageSchema = lazyObject(() => ({
  name: z.string(),
  shared: lenientFlag.describe('Whether the storage is marked as shared.'),
  available: lenientFlag.describe(
    'Whether it is available now. `null` if the node is not reporting, for example because it is offline.',
  ),
  type: lenientText.describe(
    'The Proxmox type of a local storage, such as `lvmthin`. Not every type supports disk migration.',
  ),
}));
export type NodeStorage = z.infer<typeof nodeStorageSchema>;
