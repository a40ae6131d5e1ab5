import * as z from 'zod';
import { noParams, route, vmid } from '../http/routeDefinition.ts';
import { guestKindSchema, guestPayloadSchema, nodeSchema } from '../intent/guestPayload.ts';
import { lazyObject } from '../schemas/lazyObject.ts';

/** Route definitions for the NetBox plugin's _Backend Logs_ and _Templates_ pages, and for its tag API. */

const pluginRouteDefaults = { isPublic: false, permission: 'netbox_plugin' } as const;
const id = z.coerce.number().int().min(0);
const flag = z.enum(['true', 'false']);
const endpointQuery = z.object({ endpoint_id: id });

/** Python's log levels, from the least severe. */
export const backendLogLevels = ['DEBUG', 'INFO', 'WARNING', 'ERROR', 'CRITICAL'] as const;

const logQuerySchema = lazyObject(() => ({
  level: z.enum(backendLogLevels).optional().describe('The least severe level to include.'),
  errors_only: flag.optional(),
  operation_id: z.string().max(255).optional().describe('The ID of a sync job, or its beginning.'),
  since: z.iso.datetime({ offset: true }).optional(),
  newer_than_id: id.optional(),
  older_than_id: id.optional(),
  limit: z.coerce.number().int().min(1).max(5_000).default(200),
}));
export type BackendLogQuery = z.infer<typeof logQuerySchema>;

const logEntrySchema = lazyObject(() => ({
  id: z.string(),
  timestamp: z.string(),
  level: z.enum(backendLogLevels),
  module: z.string(),
  message: z.string(),
  operation_id: z.string().nullable(),
}));
export type BackendLogEntry = z.infer<typeof logEntrySchema>;

const vmTemplateSchema = lazyObject(() => ({
  source_vmid: z.number(),
  name: z.string().nullable(),
  target_node: z.string(),
  status: z.string().nullable(),
  memory_mb: z.number().nullable(),
  maxdisk_bytes: z.number().nullable(),
  tags: z.string().nullable(),
  description: z.string().nullable(),
  cloud_init_drives: z.array(z.string()),
  cicustom: z.string().nullable(),
}));
export type PluginVmTemplate = z.infer<typeof vmTemplateSchema>;

const containerTemplateSchema = z.object({
  volid: z.string(),
  storage: z.string(),
  size: z.number().nullable(),
});
export type PluginContainerTemplate = z.infer<typeof containerTemplateSchema>;

const tags = guestPayloadSchema.shape.tags.unwrap();
const node = nodeSchema
  .optional()
  .describe('Ignored, because the guest may have migrated since the last sync.');

function tagRoutes(kind: z.infer<typeof guestKindSchema>) {
  const common = {
    ...pluginRouteDefaults,
    path: `/proxmox/${kind}/{vmid}/tags`,
    params: z.strictObject({ vmid }),
    query: endpointQuery,
    reply: z.object({
      vmid: z.number(),
      vm_type: guestKindSchema,
      node: z.string(),
      tags_after: z.array(z.string()),
    }),
  } as const;
  return {
    replace: route({
      ...common,
      method: 'PUT',
      summary: "Replaces a guest's tags, which also requires the permission to update it",
      body: z.strictObject({ node, tags }),
    }),
    edit: route({
      ...common,
      method: 'PATCH',
      summary: 'Adds and removes tags of a guest, which also requires the permission to update it',
      body: z.strictObject({ node, add: tags.optional(), remove: tags.optional() }),
    }),
  };
}

/** The routes behind the plugin's `proxmox-tags/` API, by guest type. */
export const pluginTagRoutes = { qemu: tagRoutes('qemu'), lxc: tagRoutes('lxc') } as const;

/** The routes behind the plugin's pages. */
export const pluginPageRoutes = {
  backendLogs: route({
    ...pluginRouteDefaults,
    method: 'GET',
    path: '/admin/logs',
    summary: 'Lists recent log entries about the NetBox plugin, newest first and without secrets',
    params: noParams,
    query: logQuerySchema,
    reply: z.object({ logs: z.array(logEntrySchema), total: z.number(), has_more: z.boolean() }),
  }),
  vmTemplates: route({
    ...pluginRouteDefaults,
    method: 'GET',
    path: '/cloud/vm/templates',
    summary: 'Lists the VM templates of a registered endpoint',
    params: noParams,
    query: endpointQuery.extend({ cloud_init_only: flag.default('true') }),
    reply: z.object({ count: z.number(), results: z.array(vmTemplateSchema) }),
  }),
  containerTemplates: route({
    ...pluginRouteDefaults,
    method: 'GET',
    path: '/cloud/lxc/templates',
    summary: 'Lists the container templates on the storages of a registered endpoint',
    params: noParams,
    query: endpointQuery,
    reply: z.array(containerTemplateSchema),
  }),
} as const;
