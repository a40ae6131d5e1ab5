import * as z from 'zod';
import { route, segment, vmid } from '../http/routeDefinition.ts';

/** Route definitions for the Proxmox data that is passed through to the NetBox plugin. */

/** Selects a registered endpoint. Other parameters from the plugin are ignored. */
const endpointSelector = z.object({
  name: z.string().max(255).optional(),
  target_name: z.string().max(255).optional(),
  proxmox_endpoint_ids: z.string().max(255).optional(),
});

const pluginRouteDefaults = {
  method: 'GET',
  isPublic: false,
  permission: 'netbox_plugin',
  query: endpointSelector,
  reply: z.unknown(),
} as const;

/** Proxmox responses that are passed through to the NetBox plugin, with secrets removed. */
export const pluginReadRoutes = {
  guestConfig: route({
    ...pluginRouteDefaults,
    path: '/proxmox/{node}/{kind}/{vmid}/config',
    summary: "Returns a guest's Proxmox configuration",
    params: z.strictObject({ node: segment, kind: z.enum(['qemu', 'lxc']), vmid }),
  }),
  nodeTime: route({
    ...pluginRouteDefaults,
    path: '/proxmox/api2/nodes/{node}/time',
    summary: "Returns a node's time and time zone",
    params: z.strictObject({ node: segment }),
  }),
  storageContent: route({
    ...pluginRouteDefaults,
    path: '/proxmox/nodes/{node}/storage/{storage}/content',
    summary: 'Lists the volumes of a storage on a node',
    params: z.strictObject({ node: segment, storage: segment }),
  }),
} as const;
