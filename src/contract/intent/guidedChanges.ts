import * as z from 'zod';
import { noQuery, route } from '../http/routeDefinition.ts';
import { optionChoiceSchema } from '../operate/optionChoices.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import {
  guestKindSchema,
  guestPayloadSchema,
  nodeSchema,
  optionValueSchema,
  vmidSchema,
} from './guestPayload.ts';

/** Schemas and read-only routes for the wizards that create and edit guests. The wizards submit ordinary plans. */

/** Something that a guest can be created from. */
export const creationSourceSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('template'), vmid: z.number(), name: lenientText, node: lenientText }),
  z.object({
    type: z.enum(['iso', 'ostemplate']),
    /** Such as `local:iso/debian-13.iso`. */
    volume: z.string(),
    size_bytes: lenientNumber,
    /** The nodes that have the file. */
    nodes: lenientRows(z.string()),
  }),
]);
export type CreationSource = z.infer<typeof creationSourceSchema>;

export const creationSourcesSchema = z.object({
  sources: lenientRows(creationSourceSchema),
  /** One sentence for each storage whose files could not be listed. */
  problems: lenientRows(z.string()),
});
export type CreationSources = z.infer<typeof creationSourcesSchema>;

export const tokenCheckSchema = lazyObject(() => ({
  /** The IDs of the cluster's tokens or users. */
  credentials: lenientRows(z.string()),
  /** The privileges that are not granted on any path; `null` if Proxmox did not report them. */
  missing: z.array(z.string()).nullable().catch(null),
}));
export type TokenCheck = z.infer<typeof tokenCheckSchema>;

/** The properties of a new guest that affect its placement. */
export const placementRequestSchema = lazyStrictObject(() => ({
  kind: guestKindSchema,
  ...guestPayloadSchema.pick({
    template_vmid: true,
    full_clone: true,
    pool: true,
    iso: true,
    ostemplate: true,
    cores: true,
    memory_mib: true,
    disk_gb: true,
    storage: true,
    nics: true,
  }).shape,
}));
export type PlacementRequest = z.infer<typeof placementRequestSchema>;

/** A candidate node for a new guest, with its storages and bridges. */
export const nodeSuggestionSchema = lazyObject(() => ({
  ...optionChoiceSchema.shape,
  /** The storage that was checked; `null` if the template's storage is used, or if the node has no suitable one. */
  storage: lenientText,
  storages: lenientRows(optionChoiceSchema),
  bridges: lenientRows(z.string()),
  /** `x86_64` or `aarch64`. */
  architecture: lenientText,
  /** The format that gives a VM disk on `storage` snapshots; `null` if there is no choice. */
  disk_format: lenientText,
  /** The same for a TPM state. */
  tpm_format: lenientText,
}));
export type NodeSuggestion = z.infer<typeof nodeSuggestionSchema>;

export const placementSuggestionSchema = lazyObject(() => ({
  /** The cluster's next free VMID that has no backups. It is not reserved. */
  vmid: z.number(),
  /** The candidate nodes, best first. */
  nodes: lenientRows(nodeSuggestionSchema),
}));
export type PlacementSuggestion = z.infer<typeof placementSuggestionSchema>;

const guestHardwareSchema = lazyObject(() => ({
  /** The disks, drives, network devices and other bootable devices in Proxmox syntax, by key. */
  devices: z.record(z.string(), z.string()),
  /** Empty if the VM has no explicit order. */
  boot_order: z.array(z.string()),
  /** The keys for new devices; `null` if the guest cannot have another one. */
  free_keys: z.object({ disk: lenientText, cd_drive: lenientText, nic: lenientText }),
  /** Whether a disk at the free key should have an I/O thread. */
  iothread: z.boolean(),
  /** The model for a new network device; `null` for a container. */
  nic_model: lenientText,
}));
export type GuestHardware = z.infer<typeof guestHardwareSchema>;

/** What a node offers for new devices and downloads. */
export const nodeResourcesSchema = lazyObject(() => ({
  /** The available storages, those with the most free space first. */
  storages: lenientRows(
    z.object({ ...optionChoiceSchema.shape, content: z.array(z.string()), disk_format: lenientText }),
  ),
  bridges: lenientRows(z.string()),
  /** The names of the node's resource mappings by type (`pci`, `usb`, `dir`), for the types that could be read. Absent on older servers. */
  mappings: z.record(z.string(), z.array(z.string())).optional().catch(undefined),
}));
export type NodeResources = z.infer<typeof nodeResourcesSchema>;

/** The container templates that Proxmox offers for download. */
export const templateCatalogSchema = z.object({
  templates: lenientRows(z.object({ filename: z.string(), description: lenientText })),
});
export type TemplateCatalog = z.infer<typeof templateCatalogSchema>;

/** The settings that can be edited, including pending changes. Secrets in the notes are redacted. */
export const guestSettingsSchema = lazyObject(() => ({
  kind: openEnum(['qemu', 'lxc']),
  status: lenientText,
  name: lenientText,
  description: z.string(),
  tags: z.array(z.string()),
  onboot: z.boolean(),
  /** The cores per socket. `null` for a container without a limit. */
  cores: z.number().nullable(),
  sockets: z.number(),
  memory_mib: z.number(),
  has_cloud_init: lenientFlag,
  /** The disks that can be enlarged. */
  disks: lenientRows(z.object({ key: z.string(), storage: z.string(), size_gib: z.number() })),
  /** The options of the hardware form, by field. A list is in Proxmox syntax. Absent before version 0.6.0. */
  options: z.record(z.string(), optionValueSchema).optional().catch(undefined),
  /** The public keys of a VM's cloud-init user. Absent unless the caller may edit the VM, and on older servers. */
  ssh_keys: z.array(z.string()).optional().catch(undefined),
  /** The keys whose values take effect only at the next start. Absent before version 0.6.0. */
  pending: z.array(z.string()).optional().catch(undefined),
  /** Absent before version 0.4.0. */
  hardware: guestHardwareSchema.optional().catch(undefined),
}));
export type GuestSettings = z.infer<typeof guestSettingsSchema>;

const cluster = z.string().min(1).max(63);

export const guidedChangeRoutes = {
  creationSources: route({
    method: 'GET',
    path: '/intent/clusters/{cluster}/creation-sources',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: 'Lists the templates, ISO images and container templates that a guest can be created from',
    params: z.strictObject({ cluster }),
    query: z.strictObject({ kind: guestKindSchema }),
    reply: creationSourcesSchema,
  }),
  tokenCheck: route({
    method: 'GET',
    path: '/intent/clusters/{cluster}/token-check',
    isPublic: false,
    permission: 'admin',
    scope: 'cluster',
    summary: "Lists the privileges for operating that the cluster's Proxmox token lacks",
    params: z.strictObject({ cluster }),
    query: noQuery,
    reply: tokenCheckSchema,
  }),
  suggestPlacement: route({
    method: 'POST',
    path: '/intent/clusters/{cluster}/placement',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: 'Suggests a VMID, a node and a storage for a new guest; nothing is changed or reserved',
    params: z.strictObject({ cluster }),
    query: noQuery,
    body: placementRequestSchema,
    reply: placementSuggestionSchema,
  }),
  nodeResources: route({
    method: 'GET',
    path: '/intent/clusters/{cluster}/nodes/{node}/resources',
    isPublic: false,
    scope: 'cluster',
    summary: 'Lists the storages and bridges that a node offers for new devices and downloads',
    params: z.strictObject({ cluster, node: nodeSchema }),
    query: noQuery,
    reply: nodeResourcesSchema,
  }),
  templateCatalog: route({
    method: 'GET',
    path: '/intent/clusters/{cluster}/nodes/{node}/template-catalog',
    isPublic: false,
    scope: 'cluster',
    summary: 'Lists the container templates that a node can download from the catalog of Proxmox',
    params: z.strictObject({ cluster, node: nodeSchema }),
    query: noQuery,
    reply: templateCatalogSchema,
  }),
  exportDocument: route({
    method: 'GET',
    path: '/intent/clusters/{cluster}/document',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: 'Exports the guests of a cluster, a pool or a selection as an intent document',
    params: z.strictObject({ cluster }),
    query: z.strictObject({
      vmids: z
        .string()
        .max(10_000)
        .regex(/^\d{3,9}(?:,\d{3,9})*$/)
        .optional()
        .describe('Comma-separated VMIDs.'),
      pool: z.string().min(1).max(255).optional(),
      complete: z
        .enum(['true', 'false'])
        .optional()
        .describe('Write complete entries with all options. Clients before 0.6.0 cannot read them.'),
      baseline: z
        .enum(['true', 'false'])
        .optional()
        .describe(
          'Write all options and a `baseline`, so that a plan names later additions without removing them. With `complete`, it adds only the options that 0.6.0 lacked. Clients before 0.7.0 cannot read it.',
        ),
    }),
    reply: z.object({ text: z.string().describe('The document, in YAML.') }),
  }),
  guestSettings: route({
    method: 'GET',
    path: '/intent/clusters/{cluster}/guests/{vmid}/settings',
    isPublic: false,
    scope: 'cluster',
    summary: 'Returns the editable settings of a guest, read from its node',
    params: z.strictObject({ cluster, vmid: z.coerce.number().pipe(vmidSchema) }),
    query: noQuery,
    reply: guestSettingsSchema,
  }),
} as const;
