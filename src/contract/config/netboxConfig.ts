import * as z from 'zod';
import { fingerprintSchema } from '../fingerprint.ts';
import { netboxContractMessages } from '../netboxContractMessages.ts';

/** The `netbox` section of the aggregator's configuration file. */

/**
 * Whether the sync overwrites fields that users may have changed. The names are those of the NetBox plugin's
 * settings.
 */
const overwriteSchema = z.strictObject({
  device_role: z.boolean().default(true),
  device_type: z.boolean().default(true),
  device_tags: z.boolean().default(true),
  device_status: z.boolean().default(true),
  device_description: z.boolean().default(true),
  vm_role: z.boolean().default(true),
  vm_type: z.boolean().default(true),
  vm_platform: z.boolean().default(false),
  vm_tags: z.boolean().default(true),
  /** If off, Proxmox tags are not synced at all. */
  vm_proxmox_tags: z.boolean().default(true),
  /** Description and comments. */
  vm_description: z.boolean().default(true),
  /** The plugin's cloud-init record. */
  vm_cloudinit: z.boolean().default(true),
  /** The descriptive fields of a VM's sync state. */
  vm_custom_fields: z.boolean().default(true),
  cluster_tags: z.boolean().default(true),
  cluster_description: z.boolean().default(true),
  node_interface_tags: z.boolean().default(true),
  storage_tags: z.boolean().default(true),
  vm_interface_tags: z.boolean().default(true),
  /** The plugin's record of a NIC's bridge. */
  vm_interface_custom_fields: z.boolean().default(true),
  ip_status: z.boolean().default(true),
  ip_tags: z.boolean().default(true),
  ip_address_dns_name: z.boolean().default(true),
});
/** These flags apply to existing objects. A new object always gets all fields. */
export type OverwriteFlags = z.infer<typeof overwriteSchema>;

/** The NetBox connection and sync settings. Exactly one of `token` and `tokenEnv` is required. */
export const netboxConfigSchema = z
  .strictObject({
    /** The scheme selects HTTPS, independently of `verifyTls`. A path is NetBox's base path. */
    url: z
      .url({ protocol: /^https?$/ })
      .refine((url) => !/[?#@]/.test(url), { error: netboxContractMessages.invalidUrl() }),
    token: z.string().min(1).optional(),
    /** Environment variable that holds the token. */
    tokenEnv: z.string().min(1).optional(),
    /** Verify the certificate against the system's CAs or `caFile`. Default: true. */
    verifyTls: z.boolean().default(true),
    /** Accept exactly this certificate, regardless of its issuer. */
    fingerprint: fingerprintSchema.optional(),
    /** PEM file with the trusted CAs. */
    caFile: z.string().min(1).optional(),
    /** Site slug by cluster name. A cluster without an entry gets a default site. */
    sites: z.record(z.string(), z.string().min(1)).default({}),
    /**
     * Tenant slug for new objects, by cluster name. Defaults to the tenant of the cluster's plugin endpoint, then to
     * that of the NetBox cluster.
     */
    tenants: z.record(z.string(), z.string().min(1).max(100)).default({}),
    /**
     * Name or route distinguisher of the VRF for a cluster (`prod`) or one of its VLANs (`prod/20`). `null` selects the
     * global table.
     */
    vrfs: z.record(z.string(), z.string().min(1).max(100).nullable()).default({}),
    /**
     * ID or name of the existing NetBox object for a cluster (`prod`) or node (`prod/pve1`). `new` creates a new object
     * even if there is a possible match.
     */
    mappings: z
      .record(z.string(), z.union([z.number().int().positive(), z.string().min(1).max(100)]))
      .refine((mappings) => !Object.keys(mappings).some((name) => /\/\d+$/.test(name)), {
        error: netboxContractMessages.guestMapping(),
      })
      .default({}),
    /** Addresses and prefixes that are neither written nor removed. */
    excludePrefixes: z
      .array(
        z.union([z.ipv4(), z.cidrv4(), z.ipv6(), z.cidrv6()], {
          error: netboxContractMessages.invalidPrefix(),
        }),
      )
      .max(1_000)
      .default([]),
    /** Whether templates become virtual machines. */
    includeTemplates: z.boolean().default(true),
    overwrite: overwriteSchema.prefault({}),
    /** The netbox-branching branch to write to. It is created if it does not exist. */
    branch: z.string().trim().min(1).max(100).optional(),
    /** Sync interval while the aggregator runs. If omitted, the sync runs only on request. */
    everyMinutes: z.number().int().min(1).max(10_080).optional(),
    /** Sync shortly after each change in Proxmox. This polls the clusters continuously. */
    followChanges: z.boolean().default(false),
    /** Sync the guests that an intent document changed, after its run has finished. */
    followOwnChanges: z.boolean().default(false),
    /** Maximum number of concurrent requests to NetBox. */
    maxRequestsAtOnce: z.number().int().min(1).max(16).default(4),
    /** Timeout of one request. A batch of 100 objects can take NetBox 30 seconds. */
    callDeadlineMs: z.number().int().min(1_000).max(600_000).default(120_000),
  })
  .refine((netbox) => (netbox.token === undefined) !== (netbox.tokenEnv === undefined), {
    error: netboxContractMessages.tokenRequired(),
  })
  .refine((netbox) => netbox.fingerprint === undefined || !/^http:/i.test(netbox.url), {
    path: ['fingerprint'],
    error: netboxContractMessages.pinRequiresHttps(),
  });
export type NetBoxConfig = z.infer<typeof netboxConfigSchema>;
