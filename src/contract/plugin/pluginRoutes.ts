import * as z from 'zod';
import { noParams, route } from '../http/routeDefinition.ts';
import { confirmedTargetSchema } from '../intent/approvalRequest.ts';
import { selectorQuery } from '../wire/proxboxApiRoutes.ts';
import {
  pluginNetBoxEndpointSchema,
  pluginNetBoxRowSchema,
  pluginNetBoxUpdateSchema,
  pluginProxmoxEndpointSchema,
  pluginProxmoxRowSchema,
  pluginProxmoxUpdateSchema,
} from './pluginEndpoints.ts';

/** Route definitions for the backend API that the NetBox plugin calls. */

/** Ignores the extra query parameters that the plugin sends. */
const anyQuery = z.object({});
const endpointIdParams = z.strictObject({ id: z.coerce.number().int().min(0) });

/** All of these routes require the NetBox plugin's key. */
const pluginRouteDefaults = { isPublic: false, permission: 'netbox_plugin' } as const;

const setupStatusSchema = z.object({ ok: z.boolean(), detail: z.string() });

const pendingDeletionSchema = confirmedTargetSchema
  .pick({ vmid: true, node: true, kind: true })
  .extend({ tag: z.literal('proxbox-pending-deletion').optional() });
const pendingDeletionReplySchema = z.object({ ok: z.boolean(), deletion_request_id: z.number().nullable() });

/** The backend routes that the NetBox plugin calls, apart from the HA routes. */
export const pluginRoutes = {
  pluginEndpoints: route({
    method: 'GET',
    path: '/proxmox/endpoints',
    ...pluginRouteDefaults,
    summary: 'Lists the Proxmox endpoints that NetBox registered',
    params: noParams,
    query: anyQuery,
    reply: z.array(pluginProxmoxRowSchema),
  }),
  pluginEndpoint: route({
    method: 'GET',
    path: '/proxmox/endpoints/{id}',
    ...pluginRouteDefaults,
    summary: 'Returns one registered Proxmox endpoint',
    params: endpointIdParams,
    query: anyQuery,
    reply: pluginProxmoxRowSchema,
  }),
  registerEndpoint: route({
    method: 'POST',
    path: '/proxmox/endpoints',
    ...pluginRouteDefaults,
    summary: 'Registers a Proxmox endpoint from NetBox under a permanent ID',
    params: noParams,
    query: anyQuery,
    body: pluginProxmoxEndpointSchema,
    reply: pluginProxmoxRowSchema,
  }),
  updateEndpoint: route({
    method: 'PUT',
    path: '/proxmox/endpoints/{id}',
    ...pluginRouteDefaults,
    summary: 'Updates the given fields of a Proxmox endpoint',
    params: endpointIdParams,
    query: anyQuery,
    body: pluginProxmoxUpdateSchema,
    reply: pluginProxmoxRowSchema,
  }),
  pluginNetBox: route({
    method: 'GET',
    path: '/netbox/endpoint',
    ...pluginRouteDefaults,
    summary: 'Returns the registered NetBox, without its token',
    params: noParams,
    query: anyQuery,
    reply: z.array(pluginNetBoxRowSchema),
  }),
  registerNetBox: route({
    method: 'POST',
    path: '/netbox/endpoint',
    ...pluginRouteDefaults,
    summary: 'Registers the address and token of NetBox, replacing any earlier registration',
    params: noParams,
    query: anyQuery,
    body: pluginNetBoxEndpointSchema,
    reply: pluginNetBoxRowSchema,
  }),
  updateNetBox: route({
    method: 'PUT',
    path: '/netbox/endpoint/{id}',
    ...pluginRouteDefaults,
    summary: 'Updates the given fields of the registered NetBox',
    params: endpointIdParams,
    query: anyQuery,
    body: pluginNetBoxUpdateSchema,
    reply: pluginNetBoxRowSchema,
  }),
  encryptionStatus: route({
    method: 'GET',
    path: '/admin/encryption/status',
    ...pluginRouteDefaults,
    summary:
      'Reports whether the stored credentials can be decrypted, which NetBox checks before rotating its own key',
    params: noParams,
    query: anyQuery,
    reply: z.object({
      attestation_version: z.literal(1),
      /** The source of the encryption key, which is never NetBox. */
      active_key_source: z.literal('env'),
      encrypted_credentials_verified: z.boolean(),
    }),
  }),
  setupStatus: route({
    method: 'GET',
    path: '/extras/bootstrap-status',
    ...pluginRouteDefaults,
    summary: 'Checks that the registered NetBox is reachable, accepts the token and has a supported version',
    params: noParams,
    query: anyQuery,
    reply: setupStatusSchema,
  }),
  repairSetup: route({
    method: 'POST',
    path: '/extras/custom-fields/reconcile',
    ...pluginRouteDefaults,
    summary: 'Checks NetBox before a repair, after which the next sync creates missing custom fields',
    params: noParams,
    query: anyQuery,
    reply: setupStatusSchema,
  }),
  tagPendingDeletion: route({
    method: 'PUT',
    path: '/intent/tag-pending-deletion',
    ...pluginRouteDefaults,
    summary: 'Creates an approval request for a deletion requested in NetBox, and tags the guest',
    params: noParams,
    query: anyQuery,
    body: pendingDeletionSchema,
    reply: pendingDeletionReplySchema,
  }),
  untagPendingDeletion: route({
    method: 'PUT',
    path: '/intent/untag-pending-deletion',
    ...pluginRouteDefaults,
    summary: "Withdraws the guest's deletion request and removes its pending-deletion tag",
    params: noParams,
    query: anyQuery,
    body: pendingDeletionSchema,
    reply: pendingDeletionReplySchema,
  }),
  proxmoxVersion: route({
    method: 'GET',
    path: '/proxmox/version',
    ...pluginRouteDefaults,
    scope: 'filtered',
    summary: 'Returns the Proxmox version of each cluster',
    params: noParams,
    query: z.object(selectorQuery.shape),
    reply: z.array(z.record(z.string(), z.unknown())),
  }),
  proxmoxStorage: route({
    method: 'GET',
    path: '/proxmox/storage',
    ...pluginRouteDefaults,
    scope: 'filtered',
    summary: 'Lists the storages of each cluster with their size and usage',
    params: noParams,
    query: z.object(selectorQuery.shape),
    reply: z.array(z.record(z.string(), z.unknown())),
  }),
  proxmoxSessions: route({
    method: 'GET',
    path: '/proxmox/sessions',
    ...pluginRouteDefaults,
    scope: 'filtered',
    summary: 'Lists the connection details of each cluster, without secrets',
    params: noParams,
    query: z.object(selectorQuery.shape),
    reply: z.array(z.record(z.string(), z.unknown())),
  }),
  firewallSummary: route({
    method: 'GET',
    path: '/proxmox/firewall/summary',
    ...pluginRouteDefaults,
    summary: 'Returns an empty list, because firewall rules are not synced',
    params: noParams,
    query: anyQuery,
    reply: z.array(z.unknown()),
  }),
  cpuModels: route({
    method: 'GET',
    path: '/proxmox/datacenter/cpu-models',
    ...pluginRouteDefaults,
    summary: 'Returns an empty list, because custom CPU models are not synced',
    params: noParams,
    query: anyQuery,
    reply: z.array(z.unknown()),
  }),
} as const;
