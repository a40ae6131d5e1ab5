import * as z from 'zod';
import { fingerprintSchema } from './fingerprint.ts';

/** Whether fields that people may have changed are written again; the names of the NetBox plugin's settings. */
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
  /** Off: tags of Proxmox are not taken over at all. */
  vm_proxmox_tags: z.boolean().default(true),
  /** Description and comments. */
  vm_description: z.boolean().default(true),
  /** The plugin's record of cloud-init. */
  vm_cloudinit: z.boolean().default(true),
  /** What the plugin's record of a guest says beside which one it is and where. */
  vm_custom_fields: z.boolean().default(true),
  cluster_tags: z.boolean().default(true),
  cluster_description: z.boolean().default(true),
  node_interface_tags: z.boolean().default(true),
  storage_tags: z.boolean().default(true),
  vm_interface_tags: z.boolean().default(true),
  /** The plugin's record of the bridge that a card is plugged into. */
  vm_interface_custom_fields: z.boolean().default(true),
  ip_status: z.boolean().default(true),
  ip_tags: z.boolean().default(true),
  ip_address_dns_name: z.boolean().default(true),
});
/** Making an object always sets all fields; these are about objects that are there already. */
export type OverwriteFlags = z.infer<typeof overwriteSchema>;

/** Where NetBox is, and how its objects are kept. Exactly one of `token` or `tokenEnv`. */
export const netboxConfigSchema = z
  .strictObject({
    /** Its scheme decides about HTTPS, apart from `verifyTls`. A path is the one that NetBox is served under. */
    url: z
      .url({ protocol: /^https?$/ })
      .refine((url) => !/[?#@]/.test(url), { error: 'give scheme, host, port and path only' }),
    token: z.string().min(1).optional(),
    /** Environment variable that holds the token. */
    tokenEnv: z.string().min(1).optional(),
    /** Check the certificate against the system's (or `caFile`'s) authorities. Default true. */
    verifyTls: z.boolean().default(true),
    /** Accept exactly this certificate, whoever signed it. */
    fingerprint: fingerprintSchema.optional(),
    /** PEM file with the authorities to trust. */
    caFile: z.string().min(1).optional(),
    /** Slug of the site of a cluster, by the cluster's name here. A cluster without one gets a site of its own. */
    sites: z.record(z.string(), z.string().min(1)).default({}),
    /** Slug of the tenant for the new objects of a cluster. Default: that of its plugin endpoint, else that of the NetBox cluster. */
    tenants: z.record(z.string(), z.string().min(1).max(100)).default({}),
    /** Name or route distinguisher of the VRF for a cluster (`prod`) or one of its VLANs (`prod/20`); `null` for the global table. */
    vrfs: z.record(z.string(), z.string().min(1).max(100).nullable()).default({}),
    /** ID or name of the existing NetBox object for a cluster (`prod`) or node (`prod/pve1`); `new` rejects likely matches. */
    mappings: z
      .record(z.string(), z.union([z.number().int().positive(), z.string().min(1).max(100)]))
      .refine((mappings) => !Object.keys(mappings).some((name) => /\/\d+$/.test(name)), {
        error:
          'only clusters and nodes can be mapped, because VMIDs are reused; for a guest use --adopt NAME=ID',
      })
      .default({}),
    /** Addresses and prefixes that are neither written nor removed. */
    excludePrefixes: z
      .array(
        z.union([z.ipv4(), z.cidrv4(), z.ipv6(), z.cidrv6()], {
          error: 'expected an IP address or a prefix such as 172.17.0.0/16',
        }),
      )
      .max(1_000)
      .default([]),
    /** Whether templates become virtual machines. */
    includeTemplates: z.boolean().default(true),
    overwrite: overwriteSchema.prefault({}),
    /** Branch of netbox-branching that updates go into; it is made when it is not there. */
    branch: z.string().trim().min(1).max(100).optional(),
    /** Updates NetBox this often while the aggregator runs. Left out: only when somebody asks for it. */
    everyMinutes: z.number().int().min(1).max(10_080).optional(),
    /** Updates it soon after something has changed in Proxmox; for that the clusters are read all the time. */
    followChanges: z.boolean().default(false),
    /** Updates the guests that this server has changed itself, when a run of an intent document has ended. */
    followOwnChanges: z.boolean().default(false),
    /** Requests to NetBox that may be under way at once. */
    maxRequestsAtOnce: z.number().int().min(1).max(16).default(4),
    /** Deadline of one request, milliseconds; a list of 100 objects may take NetBox half a minute. */
    callDeadlineMs: z.number().int().min(1_000).max(600_000).default(120_000),
  })
  .refine((netbox) => (netbox.token === undefined) !== (netbox.tokenEnv === undefined), {
    error: 'give exactly one of token or tokenEnv',
  })
  .refine((netbox) => netbox.fingerprint === undefined || !/^http:/i.test(netbox.url), {
    path: ['fingerprint'],
    error: 'a certificate can only be pinned with https',
  });
export type NetBoxConfig = z.infer<typeof netboxConfigSchema>;
