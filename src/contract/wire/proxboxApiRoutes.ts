import * as z from 'zod';
import { noParams, route, segment } from '../http/routeDefinition.ts';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientRows } from '../schemas/lenient.ts';
import { clusterResourcesSchema, clusterStatusSchema, wireNodesSchema } from './cluster.ts';
import {
  haStatusItemSchema,
  haSummarySchema,
  haWireGroupSchema,
  haWireResourceSchema,
  haWireRuleSchema,
} from './ha.ts';

/** Comma-separated endpoint IDs: at most 255 characters and 100 items. Empty means no filter. */
const endpointIds = z.string().max(255).optional();

/**
 * The endpoint selectors of proxbox-api. As there, `port` is accepted and ignored. The server also returns 400 for a
 * malformed ID list and for selectors that match nothing.
 */
export const selectorQuery = lazyStrictObject(() => ({
  source: z.string().optional(),
  proxmox_endpoint_ids: endpointIds,
  endpoint_ids: endpointIds,
  name: z.string().max(255).optional(),
  domain: z.string().max(255).optional(),
  ip_address: z.string().max(45).optional(),
  port: z.coerce.number().int().min(1).max(65535).optional(),
}));

export type SelectorQuery = z.infer<typeof selectorQuery>;

/** For proxbox-api routes, which accept any integer. An invalid VMID is simply not found. */
const anyVmid = z.coerce.number().int();

/** The routes that are compatible with proxbox-api. */
export const proxboxApiRoutes = {
  haStatus: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/status',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the HA status rows of all clusters',
    params: noParams,
    query: selectorQuery,
    reply: lenientRows(haStatusItemSchema),
  }),
  haResources: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/resources',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the configured HA resources with their runtime state',
    params: noParams,
    query: selectorQuery,
    reply: lenientRows(haWireResourceSchema),
  }),
  haResourceByVm: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/resources/by-vm/{vmid}',
    isPublic: false,
    scope: 'filtered',
    summary: 'Returns the HA resource of a guest, or null if it is not managed by HA',
    params: z.strictObject({ vmid: anyVmid }),
    query: selectorQuery,
    reply: haWireResourceSchema.nullable(),
  }),
  haGroups: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/groups',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the HA groups of all clusters',
    params: noParams,
    query: selectorQuery,
    reply: lenientRows(haWireGroupSchema),
  }),
  haGroup: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/groups/{group}',
    isPublic: false,
    scope: 'filtered',
    summary: 'Returns an HA group, or null if no cluster has it',
    params: z.strictObject({ group: segment }),
    query: selectorQuery,
    reply: haWireGroupSchema.nullable(),
  }),
  haRules: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/rules',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the HA rules of all clusters',
    params: noParams,
    query: selectorQuery,
    reply: lenientRows(haWireRuleSchema),
  }),
  haSummary: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/summary',
    isPublic: false,
    scope: 'filtered',
    summary: 'Returns the HA status, groups, resources and rules in one response',
    params: noParams,
    query: selectorQuery,
    reply: haSummarySchema,
  }),
  clusterStatus: route({
    method: 'GET',
    path: '/proxmox/cluster/status',
    isPublic: false,
    scope: 'filtered',
    summary: 'Returns the mode, quorum and nodes of all clusters',
    params: noParams,
    query: selectorQuery,
    reply: lenientRows(clusterStatusSchema),
  }),
  clusterResources: route({
    method: 'GET',
    path: '/proxmox/cluster/resources',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the guests, nodes and storages of all clusters',
    params: noParams,
    query: selectorQuery.extend({ type: z.enum(['vm', 'storage', 'node', 'sdn']).optional() }),
    reply: clusterResourcesSchema,
  }),
  nodes: route({
    method: 'GET',
    path: '/proxmox/nodes/',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the nodes of all clusters with their load',
    params: noParams,
    query: selectorQuery,
    reply: wireNodesSchema,
  }),
} as const;
