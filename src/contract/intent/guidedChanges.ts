import * as z from 'zod';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../lenient.ts';
import { optionChoiceSchema } from '../operate/optionChoices.ts';
import { noQuery, route } from '../routes.ts';
import { guestKindSchema, guestPayloadSchema, vmidSchema } from './guestPayload.ts';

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

export const tokenCheckSchema = z.object({
  /** The IDs of the cluster's tokens or users. */
  credentials: lenientRows(z.string()),
  /** The privileges that are not granted on any path; `null` if Proxmox did not report them. */
  missing: z.array(z.string()).nullable().catch(null),
});
export type TokenCheck = z.infer<typeof tokenCheckSchema>;

/** The properties of a new guest that affect its placement. */
export const placementRequestSchema = z.strictObject({
  kind: guestKindSchema,
  ...guestPayloadSchema.pick({
    template_vmid: true,
    full_clone: true,
    iso: true,
    ostemplate: true,
    cores: true,
    memory_mib: true,
    disk_gb: true,
    storage: true,
    nics: true,
  }).shape,
});
export type PlacementRequest = z.infer<typeof placementRequestSchema>;

/** A candidate node for a new guest, with its storages and bridges. */
export const nodeSuggestionSchema = z.object({
  ...optionChoiceSchema.shape,
  /** The storage that was checked; `null` if the template's storage is used, or if the node has no suitable one. */
  storage: lenientText,
  storages: lenientRows(optionChoiceSchema),
  bridges: lenientRows(z.string()),
});
export type NodeSuggestion = z.infer<typeof nodeSuggestionSchema>;

export const placementSuggestionSchema = z.object({
  /** The cluster's next free VMID. It is not reserved. */
  vmid: z.number(),
  /** The candidate nodes, best first. */
  nodes: lenientRows(nodeSuggestionSchema),
});
export type PlacementSuggestion = z.infer<typeof placementSuggestionSchema>;

/** The settings that can be edited, including pending changes. Secrets in the notes are redacted. */
export const guestSettingsSchema = z.object({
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
});
export type GuestSettings = z.infer<typeof guestSettingsSchema>;

const cluster = z.string().min(1).max(63);

export const guidedChangeRoutes = {
  creationSources: route({
    method: 'GET',
    path: '/intent/clusters/{cluster}/creation-sources',
    isPublic: false,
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
    scope: 'cluster',
    summary: 'Suggests a VMID, a node and a storage for a new guest; nothing is changed or reserved',
    params: z.strictObject({ cluster }),
    query: noQuery,
    body: placementRequestSchema,
    reply: placementSuggestionSchema,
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
