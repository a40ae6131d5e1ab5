import * as z from 'zod';
import { netboxContractMessages } from '../netbox/netboxContractMessages.ts';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { tlsFields } from './tlsFields.ts';

/** The `netbox` section of the aggregator's configuration file. */

/**
 * Whether the sync overwrites fields that users may have changed. The names are those of the NetBox plugin's
 * settings.
 */
const overwriteSchema = lazyStrictObject(() => ({
  device_role: z.boolean().optional().describe('Role of devices.'),
  device_type: z.boolean().optional().describe('Type of devices.'),
  device_tags: z.boolean().default(true).describe('Tags of devices.'),
  device_status: z.boolean().optional().describe('Status of devices.'),
  device_description: z.boolean().optional().describe('Description of devices.'),
  device_custom_fields: z
    .boolean()
    .default(true)
    .describe("The descriptive fields of a device's sync state."),
  vm_role: z.boolean().optional().describe('Role of virtual machines.'),
  vm_type: z.boolean().optional().describe('Type of virtual machines.'),
  vm_platform: z.boolean().default(false).describe('Platform of virtual machines.'),
  vm_tags: z.boolean().default(true).describe('Tags of virtual machines.'),
  vm_proxmox_tags: z.boolean().default(true).describe('If off, Proxmox tags are not synced at all.'),
  vm_description: z.boolean().optional().describe('Description and comments of virtual machines.'),
  vm_cloudinit: z.boolean().default(true).describe("The plugin's cloud-init record."),
  vm_custom_fields: z.boolean().default(true).describe("The descriptive fields of a VM's sync state."),
  cluster_tags: z.boolean().default(true).describe('Tags of clusters.'),
  cluster_description: z.boolean().optional().describe('Description of clusters.'),
  cluster_custom_fields: z
    .boolean()
    .default(true)
    .describe("The descriptive fields of a cluster's sync state."),
  node_interface_tags: z.boolean().default(true).describe('Tags of node interfaces.'),
  node_interface_custom_fields: z.boolean().default(true).describe('The discovered link of node interfaces.'),
  storage_tags: z.boolean().default(true).describe('Tags of storages.'),
  vm_interface_tags: z.boolean().default(true).describe('Tags of VM interfaces.'),
  vm_interface_custom_fields: z.boolean().default(true).describe("The plugin's record of a NIC's bridge."),
  ip_status: z.boolean().optional().describe('Status of IP addresses.'),
  ip_tags: z.boolean().default(true).describe('Tags of IP addresses.'),
  ip_address_dns_name: z.boolean().optional().describe('DNS name of IP addresses.'),
}));
/** These flags apply to existing objects. Without its flag, a field follows Proxmox until a user edits it. */
export type OverwriteFlags = z.infer<typeof overwriteSchema>;

/** The NetBox connection and sync settings. Exactly one of `token` and `tokenEnv` is required. */
export const netboxConfigSchema = z
  .strictObject({
    url: z
      .url({ protocol: /^https?$/ })
      .refine((url) => !/[?#@]/.test(url), { error: netboxContractMessages.invalidUrl() })
      .describe("NetBox's URL, with its base path if it has one."),
    token: z.string().min(1).optional().describe('API token (v1 or v2). Set either this or `tokenEnv`.'),
    tokenEnv: z.string().min(1).optional().describe('Variable that holds the token.'),
    ...tlsFields,
    verifyTls: z
      .boolean()
      .default(true)
      .describe("Verifies the certificate against the system's CAs or `caFile`."),
    sites: z
      .record(z.string(), z.string().min(1))
      .default({})
      .describe(
        "Site slug by cluster name. Default: the site of the cluster's plugin endpoint, then that of its devices, then a new site.",
      ),
    tenants: z
      .record(z.string(), z.string().min(1).max(100))
      .default({})
      .describe(
        "Tenant slug for new objects, by cluster name. Default: the tenant of the cluster's plugin endpoint, then that of the NetBox cluster.",
      ),
    vrfs: z
      .record(z.string(), z.string().min(1).max(100).nullable())
      .default({})
      .describe(
        'Name or route distinguisher of the VRF for a cluster (`prod`) or one of its VLANs (`prod/20`). `null` selects the global table.',
      ),
    mappings: z
      .record(z.string(), z.union([z.number().int().positive(), z.string().min(1).max(100)]))
      .refine((mappings) => !Object.keys(mappings).some((name) => /\/\d+$/.test(name)), {
        error: netboxContractMessages.guestMapping(),
      })
      .default({})
      .describe(
        'ID or name of the existing NetBox object for a cluster (`prod`) or node (`prod/pve1`). `new` creates a new object even if there is a possible match.',
      ),
    excludePrefixes: z
      .array(
        z.union([z.ipv4(), z.cidrv4(), z.ipv6(), z.cidrv6()], {
          error: netboxContractMessages.invalidPrefix(),
        }),
      )
      .max(1_000)
      .default([])
      .describe('Addresses and prefixes that are neither written nor removed.'),
    includeTemplates: z.boolean().default(true).describe('Whether templates become virtual machines.'),
    overwrite: overwriteSchema
      .prefault({})
      .describe(
        "`true` overwrites a user's edit of the field, and `false` sets it only on new objects. Without a value, it follows Proxmox until it is edited.",
      ),
    branch: z
      .string()
      .trim()
      .min(1)
      .max(100)
      .optional()
      .describe(
        'The netbox-branching branch to write to. It is created if missing. After a merge, delete it or use another name.',
      ),
    everyMinutes: z
      .number()
      .int()
      .min(1)
      .max(10_080)
      .optional()
      .describe('Sync interval while the aggregator runs. If omitted, the sync runs only on request.'),
    followChanges: z
      .boolean()
      .default(false)
      .describe(
        'Syncs each Proxmox change within seconds, and everything five minutes later. The clusters are then polled continuously.',
      ),
    followOwnChanges: z
      .boolean()
      .default(false)
      .describe('Syncs the guests that an intent document changed, after its run has finished.'),
    maxRequestsAtOnce: z
      .number()
      .int()
      .min(1)
      .max(16)
      .default(4)
      .describe('Maximum number of concurrent requests to NetBox.'),
    callDeadlineMs: z
      .number()
      .int()
      .min(1_000)
      .max(600_000)
      .default(120_000)
      .describe('Timeout of one request. A batch of 100 objects can take NetBox 30 seconds.'),
  })
  .refine((netbox) => (netbox.token === undefined) !== (netbox.tokenEnv === undefined), {
    error: netboxContractMessages.tokenRequired(),
  })
  .refine((netbox) => netbox.fingerprint === undefined || !/^http:/i.test(netbox.url), {
    path: ['fingerprint'],
    error: netboxContractMessages.pinRequiresHttps(),
  });
export type NetBoxConfig = z.infer<typeof netboxConfigSchema>;
