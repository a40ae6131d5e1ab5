import * as z from 'zod';
import { noParams, route } from '../http/routeDefinition.ts';
import { lazyObject } from '../schemas/lazyObject.ts';

/** Route definitions for the stages of the NetBox plugin's sync jobs. */

/** An overwrite flag of the NetBox plugin, sent as text. */
const flag = z.enum(['true', 'false']).optional();
export const overwriteParameters = lazyObject(() => ({
  overwrite_device_role: flag,
  overwrite_device_type: flag,
  overwrite_device_tags: flag,
  overwrite_device_status: flag,
  overwrite_device_description: flag,
  overwrite_device_custom_fields: flag,
  overwrite_vm_role: flag,
  overwrite_vm_type: flag,
  overwrite_vm_platform: flag,
  overwrite_vm_tags: flag,
  overwrite_vm_proxmox_tags: flag,
  overwrite_vm_description: flag,
  overwrite_vm_cloudinit: flag,
  overwrite_vm_custom_fields: flag,
  overwrite_cluster_tags: flag,
  overwrite_cluster_description: flag,
  overwrite_cluster_custom_fields: flag,
  overwrite_node_interface_tags: flag,
  overwrite_node_interface_custom_fields: flag,
  overwrite_storage_tags: flag,
  overwrite_vm_interface_tags: flag,
  overwrite_vm_interface_custom_fields: flag,
  overwrite_ip_status: flag,
  overwrite_ip_tags: flag,
  overwrite_ip_address_dns_name: flag,
}));

/** A sync mode of the plugin. `disabled` skips that kind of object, and `bootstrap_only` only creates it. */
const mode = z.string().max(64).optional();
export const syncModes = lazyObject(() => ({
  sync_mode_cluster: mode,
  sync_mode_node: mode,
  sync_mode_storage: mode,
  sync_mode_vm: mode,
  sync_mode_vm_template: mode,
  sync_mode_vm_interface: mode,
  sync_mode_mac: mode,
  sync_mode_ip_address: mode,
}));

/** The query of a stage. Other parameters from the plugin are ignored. */
export const stageQuerySchema = lazyObject(() => ({
  ...overwriteParameters.shape,
  ...syncModes.shape,
  parse_description_metadata: flag,
  /** Comma-separated IDs of the endpoints to sync. */
  proxmox_endpoint_ids: z.string().max(255).optional(),
  /** Comma-separated NetBox IDs that restrict the stage to these VMs. */
  netbox_vm_ids: z.string().max(4_096).optional(),
  /** Identifies the job. */
  run_id: z.string().max(255).optional(),
  /** The NetBox branch to write to instead of the main schema. */
  netbox_branch_schema_id: z
    .string()
    .regex(/^[\w-]{0,64}$/)
    .optional(),
}));
export type StageQuery = z.infer<typeof stageQuerySchema>;

/** The stages of a sync job, in the order in which the plugin requests them. */
export const stagePaths = {
  devices: '/dcim/devices/create',
  storage: '/virtualization/virtual-machines/storage/create',
  'virtual-machines': '/virtualization/virtual-machines/create',
  'task-history': '/virtualization/virtual-machines/task-history/create',
  'vm-disks': '/virtualization/virtual-machines/virtual-disks/create',
  'vm-backups': '/virtualization/virtual-machines/backups/all/create',
  'vm-snapshots': '/virtualization/virtual-machines/snapshots/all/create',
  'network-interfaces': '/dcim/devices/interfaces/create',
  'vm-interfaces': '/virtualization/virtual-machines/interfaces/create',
  'ip-addresses': '/virtualization/virtual-machines/interfaces/ip-address/create',
  replications: '/proxmox/replication',
  'backup-routines': '/proxmox/cluster/backup',
} as const;
export type StageName = keyof typeof stagePaths;

const streamRouteDefaults = {
  method: 'GET',
  isPublic: false,
  permission: 'netbox_plugin',
  query: stageQuerySchema,
  reply: z.unknown(),
  mediaTypes: ['text/event-stream'],
} as const;

function stageRoute(name: StageName) {
  return route({
    ...streamRouteDefaults,
    path: `${stagePaths[name]}/stream`,
    summary: `Runs one sync stage (${name}) and reports its progress as server-sent events`,
    params: noParams,
  });
}

/** The route of each stage. */
export const stageRoutes = Object.fromEntries(
  (Object.keys(stagePaths) as StageName[]).map((name) => [name, stageRoute(name)]),
) as Record<StageName, ReturnType<typeof stageRoute>>;

const vmIdParams = z.strictObject({ id: z.coerce.number().int().min(1) });

const vmStagePaths = {
  'virtual-machines': '',
  'vm-disks': 'virtual-disks/',
  'vm-backups': 'backups/',
  'vm-snapshots': 'snapshots/',
} as const satisfies Partial<Record<StageName, string>>;

/** The stage routes for a single VM, by its NetBox ID. */
export const vmStageRoutes = (Object.keys(vmStagePaths) as (keyof typeof vmStagePaths)[]).map((stage) => ({
  stage,
  route: route({
    ...streamRouteDefaults,
    path: `/virtualization/virtual-machines/{id}/${vmStagePaths[stage]}create/stream`,
    summary: 'Syncs one virtual machine to NetBox',
    params: vmIdParams,
  }),
}));

const fullUpdateQuerySchema = stageQuerySchema.omit({ netbox_vm_ids: true, run_id: true }).extend({
  dry_run: z
    .string()
    .max(8)
    .optional()
    .describe('If true, nothing is written, and the reply lists the planned changes and the orphaned VMs.'),
});
export type FullUpdateQuery = z.infer<typeof fullUpdateQuerySchema>;

/** All stages in one request. The plugin's standalone scheduler calls the stream. */
export const fullUpdateRoutes = {
  fullUpdate: route({
    method: 'GET',
    path: '/full-update',
    isPublic: false,
    permission: 'netbox_plugin',
    summary: 'Syncs all registered clusters to NetBox; 502 when a cluster or an object could not be written',
    params: noParams,
    query: fullUpdateQuerySchema,
    reply: z.object({
      status: z.literal('completed'),
      created: z.number(),
      updated: z.number(),
      deleted: z.number(),
      warnings: z.array(z.string()),
      dry_run: z.literal(true).optional(),
      orphans: z
        .array(z.object({ netbox_id: z.number(), name: z.string(), cluster: z.string(), vmid: z.number() }))
        .optional()
        .describe('In a dry run: the VMs whose guests no longer exist in Proxmox.'),
    }),
  }),
  fullUpdateStream: route({
    ...streamRouteDefaults,
    path: '/full-update/stream',
    summary: 'Syncs all registered clusters to NetBox and reports its progress as server-sent events',
    params: noParams,
    query: fullUpdateQuerySchema,
  }),
} as const;
