import * as z from 'zod';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { intentValidationMessages } from './intentValidationMessages.ts';
import { shapeOf } from './options/optionRow.ts';
import { cloudInitRows, optionRows } from './options/optionTable.ts';
import { guestNameSchema, oneLine } from './options/valueSchemas.ts';

/** Schemas of the desired configuration of a guest. */

/** Guest type. The plan route also accepts `virtualmachine` for `qemu`. */
export const guestKindSchema = z
  .enum(['qemu', 'lxc'])
  .describe('`qemu` is a virtual machine, `lxc` a container.');
export type GuestKind = z.infer<typeof guestKindSchema>;

/** A VMID within the range that Proxmox allows. */
export const vmidSchema = z.number().int().min(100).max(999_999_999);

/** A valid node, storage or bridge name. */
const resourceName = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/, intentValidationMessages.invalidName());

/** Node of a guest. */
export const nodeSchema = resourceName;

/** A volume such as `local:iso/debian-13.iso`. */
const volumeId = oneLine.regex(
  /^[A-Za-z0-9][A-Za-z0-9._-]*:\S+$/,
  intentValidationMessages.invalidVolumeId(),
);

/** Value of one option of a device. Options are joined as `k=v,…`. */
const deviceOptionValue = z.union([oneLine, z.number(), z.boolean()]);

/** Maximum disk size in GiB (1 PiB). It catches a size mistakenly given in bytes before it reaches Proxmox. */
export const maxDiskGib = 1024 * 1024;

/**
 * A disk or network interface. `key` is the Proxmox property (`scsi0`, `net0`, `mp0`) and defaults to the position in
 * the list. The property's value is `value`, or else the other entries joined as `k=v,…`, as in proxbox-api.
 */
export const deviceSchema = z
  .object({
    key: z
      .string()
      .regex(/^[a-z]+\d+$|^rootfs$/, intentValidationMessages.invalidDeviceKey())
      .optional()
      .describe(
        'Proxmox property, such as `scsi0`, `net0` or `mp0`. If omitted, devices are numbered by their position.',
      ),
    size_gib: z
      .union([z.number().positive().max(maxDiskGib), oneLine])
      .optional()
      .describe('Size in GiB. An existing disk is resized to this size.'),
    iso: deviceOptionValue
      .optional()
      .describe('ISO image for a CD/DVD drive, such as `local:iso/debian-13.iso`. `none` ejects it.'),
    import_from: z
      .string()
      .max(400)
      .regex(
        /^[A-Za-z][\w.-]*:import\/[\w.+=-]+\.(?:qcow2|raw|vmdk)$/,
        intentValidationMessages.invalidImport(),
      )
      .optional()
      .describe('Image to copy into a new disk of a VM, such as `local:import/debian-13.qcow2`.'),
    value: oneLine
      .optional()
      .describe(
        'Value in Proxmox syntax, such as `local-lvm:32` or `virtio,bridge=vmbr0`. An existing device keeps its other options.',
      ),
  })
  .catchall(deviceOptionValue);
export type DevicePayload = z.infer<typeof deviceSchema>;

/** Cloud-init settings. Passwords are rejected, because any user who can view the guest could read them in Proxmox. */
export const cloudInitSchema = z.strictObject(shapeOf(cloudInitRows));
export type CloudInitPayload = z.infer<typeof cloudInitSchema>;

/** The fields of the option table. */
export const optionFields = shapeOf(optionRows);

/** The value of an option; `null` if it is not set and has no default. */
export const optionValueSchema = z.union([z.string().max(4096), z.number(), z.boolean()]).nullable();

const settingNames = z
  .array(z.string().regex(/^[\w.-]{1,80}$/, intentValidationMessages.invalidName()))
  .max(1_000);

/** The values that an edit started from. `null` means that the setting was not set. */
const expectedSettingsSchema = lazyStrictObject(() => ({
  name: z.string().max(255).nullable().optional().describe('Current name.'),
  description: z.string().max(65_536).optional().describe('Current notes, with secrets redacted.'),
  onboot: z.boolean().optional().describe('Whether the guest currently starts at boot.'),
  cores: z.number().nullable().optional().describe('Current number of cores.'),
  memory_mib: z.number().optional().describe('Current memory in MiB.'),
  disks: z.record(z.string().max(16), z.number()).optional().describe('Current sizes in GiB, by disk.'),
  devices: z
    .record(z.string().max(16), z.string().max(4096).nullable())
    .optional()
    .describe('Current values in Proxmox syntax, by disk or network device. `null` requires an unused key.'),
  options: z
    .record(z.string().max(40), optionValueSchema)
    .optional()
    .describe('Current values of the options of the hardware form, by field.'),
  ssh_keys: z
    .array(z.string().max(16_384))
    .max(256)
    .optional()
    .describe('Current SSH public keys of cloud-init.'),
  boot_order: z.array(z.string().max(16)).max(128).optional().describe('Current boot order.'),
}));

/**
 * The desired configuration of a guest. Omitted fields stay unchanged in an update and get Proxmox's defaults in a
 * creation. The aliases (`memory`, `name` of a container, `iso`, …) come from the NetBox plugin.
 */
export const guestPayloadSchema = lazyStrictObject(() => ({
  vmid: vmidSchema.describe('VMID of the guest, unique within its cluster.'),
  node: nodeSchema
    .optional()
    .describe(
      'Node that hosts the guest. The guest is looked up by VMID; if a node is given, it must match.',
    ),
  ...optionFields,
  hostname: guestNameSchema.optional(),
  identity: z
    .string()
    .regex(
      /^(?:any|uid=[a-z2-7]{20}|uuid=[\w-]{1,64}|mac=(?:[\dA-Fa-f]{2}:){5}[\dA-Fa-f]{2}|name=[\w.-]{0,253})$/,
      intentValidationMessages.invalidIdentity(),
    )
    .optional()
    .describe(
      'Ties the entry to one existing guest, which is never created: `uid=…`, `uuid=…`, `mac=…` or `name=…`. An export sets it. With `any`, an `update` changes whichever guest has the VMID.',
    ),
  netbox_name: z
    .string()
    .max(255)
    .optional()
    .describe('Name in NetBox, which may differ from the name in Proxmox.'),
  notes_title: z.string().max(8192).optional().describe('First line of the notes, as stored in NetBox.'),
  template_vmid: vmidSchema.optional().describe('VMID of the template to clone.'),
  template: guestNameSchema
    .optional()
    .describe('Name of the template to clone. Among several with this name, the one on `node` is used.'),
  pool: z
    .string()
    .max(255)
    .regex(/^(?:[\w.-]+(?:\/[\w.-]+){0,2})?$/, intentValidationMessages.invalidName())
    .optional()
    .describe(
      'Pool of the guest, which must exist or be listed under `pools`. An empty string removes it from its pool.',
    ),
  full_clone: z
    .boolean()
    .optional()
    .describe(
      "Copy the template's disks instead of linking to them. Defaults to true, because a linked clone depends on its template.",
    ),
  cpu_total: optionFields.cores.describe('Total number of vCPUs across all sockets, as stored in NetBox.'),
  memory: optionFields.memory_mib,
  storage: resourceName.optional().describe('Default storage for new disks.'),
  disk_gb: z
    .number()
    .int()
    .min(1)
    .max(maxDiskGib)
    .optional()
    .describe(
      'Size of the first disk of a new guest, in GiB. For a clone, it applies only if larger than the disk of the template.',
    ),
  disk_total_mb: z
    .number()
    .int()
    .min(1)
    .max(maxDiskGib * 1024)
    .optional()
    .describe('Total size of all disks in MB, as stored in NetBox.'),
  iso: volumeId
    .optional()
    .describe('ISO image for the CD/DVD drive of a new VM, such as `local:iso/debian-13.iso`.'),
  ostemplate: volumeId
    .optional()
    .describe('Template for a new container, such as `local:vztmpl/debian-13-standard.tar.zst`.'),
  rootfs: oneLine.optional(),
  disks: z
    .array(deviceSchema)
    .max(32)
    .optional()
    .describe('Disks. Disks that are not listed stay unchanged.'),
  nics: z
    .array(deviceSchema)
    .max(32)
    .optional()
    .describe(
      'Network interfaces. Unless the entry is complete, those that are not listed stay unchanged. `tag: none` removes a VLAN tag.',
    ),
  add_tags: optionFields.tags.describe('Tags to add. The other tags of the guest stay unchanged.'),
  remove_tags: optionFields.tags.describe('Tags to remove. The other tags of the guest stay unchanged.'),
  netbox_tags: optionFields.tags.describe('All tags in NetBox, including those added by the sync.'),
  reset: settingNames
    .optional()
    .describe(
      'Options to return to their defaults, such as `[cpu_type, cloud_init.user, net0.mtu]`. `net1` removes that network device.',
    ),
  complete: z
    .boolean()
    .optional()
    .describe(
      'The entry describes the whole guest. Options that it omits are reset, and network devices removed. Disks are never detached.',
    ),
  unmanaged: settingNames
    .optional()
    .describe(
      'Omitted settings that are neither reset nor reported, such as `[description, hostpci0, pool, ha]`.',
    ),
  baseline: settingNames
    .optional()
    .describe(
      'Settings that the guest had when it was exported. A plan names those that were added since, and keeps them. A complete entry ignores this list.',
    ),
  allow_pending: z
    .boolean()
    .optional()
    .describe(
      'Save the changes that a running guest cannot take for its next start, instead of blocking them.',
    ),
  keep_replicas: z.boolean().optional().describe("In a deletion, keep the guest's replicas on other nodes."),
  expect: expectedSettingsSchema
    .optional()
    .describe('Settings that the guest must have before the update. If one differs, the update is blocked.'),
  /** Root password of a new container. It is never stored or logged. Prefer public keys. */
  password: z.string().min(5).max(128).optional(),
  password_secret: z
    .string()
    .regex(/^[A-Z][A-Z\d_]{0,63}$/, intentValidationMessages.invalidSecretName())
    .optional()
    .describe(
      'Name of the secret with the password of a new guest: that of root in a container, or of the cloud-init user in a VM.',
    ),
  make_template: z
    .boolean()
    .optional()
    .describe(
      'Turn the new guest into a template, which later entries can clone. An existing guest is never converted.',
    ),
  cloud_init: cloudInitSchema
    .optional()
    .describe('Cloud-init settings. For a password, use `password_secret`.'),
}));
export type GuestPayload = z.infer<typeof guestPayloadSchema>;

/** The `identity` of an update that means whichever guest has its VMID, as an edit in a form does. */
export const anyGuest = 'any';

/** Returns the `identity` that a guest must have to be that of an entry. */
export function requiredIdentity({
  identity,
}: {
  readonly identity?: string | undefined;
}): string | undefined {
  return identity === anyGuest ? undefined : identity;
}
