import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText } from '../../schemas/lenient.ts';

/** What must be known about a guest to predict its loss and to recover it. It contains no secrets. */

/** A disk, mount point or TPM state that holds data of a guest. */
export const profileDiskSchema = lazyObject(() => ({
  key: z.string().describe('Such as `scsi0` or `mp1`.'),
  volume: z
    .string()
    .describe('A volume ID, a path on the node, or the directory mapping of a virtiofs share.'),
  storage: lenientText.describe('`null` for a bind mount or a physical disk.'),
  sizeBytes: lenientNumber,
  mountPath: lenientText.describe('Where a container mounts it.'),
  isBackedUp: z.boolean().catch(false).describe('Whether the next backup will include it.'),
  isReplicated: z.boolean().catch(false).describe('Whether a replication job would include it.'),
  isMarkedShared: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set if `shared=1` declares that all nodes have it. Proxmox does not check that.'),
}));
export type ProfileDisk = z.infer<typeof profileDiskSchema>;

/** The part that comes from the guest's configuration. */
export const guestProfileSchema = lazyObject(() => ({
  disks: z.array(profileDiskSchema),
  efiDisk: profileDiskSchema.optional().catch(undefined).describe('The EFI disk of a VM that uses OVMF.'),
  unusedDisks: lenientRows(profileDiskSchema).describe('The detached volumes, which backups omit.'),
  networks: lenientRows(
    z.object({
      key: z.string(),
      bridge: lenientText,
      vlan: lenientNumber,
      mac: lenientText,
      addresses: z.array(z.string()).catch([]).describe('The static addresses, with their prefix length.'),
    }),
  ),
  diskSettings: z
    .object({
      isProtected: z.boolean().describe('Whether its protection flag is set.'),
      bootOrder: z.string().optional().describe('The setting `boot` of a VM.'),
    })
    .optional()
    .catch(undefined)
    .describe('What renaming a disk must keep. Set only if one is named after another VMID.'),
  startsOnBoot: z.boolean().catch(false),
  startup: lenientText.describe('The start order and delays, such as `order=2,up=30`.'),
  startOrder: lenientNumber,
  hasAgent: z.boolean().catch(false).describe('Whether the guest agent is enabled.'),
  hostDevices: z
    .array(z.string())
    .catch([])
    .describe('The keys of its PCI and USB devices, without known graphics cards.'),
  rootOnly: z
    .array(z.string())
    .catch([])
    .describe('The settings that only `root@pam` can restore or remove, such as `mp0`, `usb0` or `lxc.*`.'),
  isPrivileged: z.boolean().catch(false).describe('Whether it is a privileged container.'),
  createdAtMs: lenientNumber.describe('When it, or the original of a clone, was created.'),
  uuid: z.string().optional().catch(undefined).describe('The SMBIOS UUID of a VM.'),
  uid: z.string().optional().catch(undefined).describe("Proxmox's own ID of the guest, since version 9.3."),
  registeredAtMs: z.number().optional().catch(undefined).describe('When it got that ID in its cluster.'),
}));
export type GuestProfile = z.infer<typeof guestProfileSchema>;

const savedJobSchema = lazyObject(() => ({
  id: z.string().describe('Its ID in Proxmox.'),
  storage: lenientText.describe('The storage that it writes to.'),
  schedule: z.string().describe('Its calendar event.'),
  retention: lenientText.describe('Its own, or else that of its storage.'),
  selects: z.enum(['all', 'pool', 'list']).catch('list').describe('How it selects its guests.'),
}));
/** A backup job, as it is saved with each of its guests. */
export type SavedJob = z.infer<typeof savedJobSchema>;

/** The part that the cluster lists. A backup contains neither the pool nor the HA settings. */
export const guestSetupSchema = lazyObject(() => ({
  cpuCount: lenientNumber,
  memoryBytes: lenientNumber,
  pool: lenientText,
  wasRunning: lenientFlag,
  stoppedAtMs: lenientNumber.describe('When it was first seen stopped, if it was seen running before.'),
  hasClusterFirewall: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe("Whether the datacenter's firewall is enabled, without which no rule of a guest applies."),
  backupJobs: z
    .array(savedJobSchema)
    .optional()
    .catch(undefined)
    .describe('The enabled jobs that back it up.'),
  isHaManaged: lenientFlag,
  haState: lenientText.describe('The requested HA state.'),
  haOptions: lenientText.describe('Its restart limits and failback, as options of `ha-manager`.'),
  haGroup: lenientText.describe('Its HA group, with the options of that group.'),
  haRules: z
    .array(z.string())
    .catch([])
    .describe('The HA rules that name it, as arguments of `ha-manager rules add`.'),
}));
export type GuestSetup = z.infer<typeof guestSetupSchema>;
