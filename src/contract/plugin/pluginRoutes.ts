import * as z from 'zod';
import { deletionTargetSchema } from '../intent/deletionRequest.ts';
import { noParams, route, selectorQuery } from '../routes.ts';
import {
  pluginNetBoxChangeSchema,
  pluginNetBoxRowSchema,
  pluginNetBoxSchema,
  pluginProxmoxChangeSchema,
  pluginProxmoxRowSchema,
  pluginProxmoxSchema,
} from './pluginEndpoints.ts';

/** The plugin sends more than is read here, and newer ones still more. */
const anyQuery = z.object({});
const row = z.strictObject({ id: z.coerce.number().int().min(0) });

/** Everything here is for the key that NetBox's plugin uses. */
const forPlugin = { keyless: false, permission: 'netbox_plugin' } as const;

const setUpSchema = z.object({ ok: z.boolean(), detail: z.string() });

const pendingDeletionSchema = deletionTargetSchema
  .pick({ vmid: true, node: true, kind: true })
  .extend({ tag: z.literal('proxbox-pending-deletion').optional() });
const pendingDeletionReplySchema = z.object({ ok: z.boolean(), deletion_request_id: z.number().nullable() });

/** What NetBox's plugin asks of its backend beside the HA reference. */
export const pluginRoutes = {
  pluginEndpoints: route({
    method: 'GET',
    path: '/proxmox/endpoints',
    ...forPlugin,
    summary: 'Proxmox endpoints that NetBox registered',
    params: noParams,
    query: anyQuery,
    reply: z.array(pluginProxmoxRowSchema),
  }),
  pluginEndpoint: route({
    method: 'GET',
    path: '/proxmox/endpoints/{id}',
    ...forPlugin,
    summary: 'One of them',
    params: row,
    query: anyQuery,
    reply: pluginProxmoxRowSchema,
  }),
  registerEndpoint: route({
    method: 'POST',
    path: '/proxmox/endpoints',
    ...forPlugin,
    summary: 'Registers a Proxmox endpoint of NetBox; its number never changes',
    params: noParams,
    query: anyQuery,
    body: pluginProxmoxSchema,
    reply: pluginProxmoxRowSchema,
  }),
  changeEndpoint: route({
    method: 'PUT',
    path: '/proxmox/endpoints/{id}',
    ...forPlugin,
    summary: 'Changes a Proxmox endpoint; what is left out stays',
    params: row,
    query: anyQuery,
    body: pluginProxmoxChangeSchema,
    reply: pluginProxmoxRowSchema,
  }),
  pluginNetBox: route({
    method: 'GET',
    path: '/netbox/endpoint',
    ...forPlugin,
    summary: 'The NetBox that registered, without its token',
    params: noParams,
    query: anyQuery,
    reply: z.array(pluginNetBoxRowSchema),
  }),
  registerNetBox: route({
    method: 'POST',
    path: '/netbox/endpoint',
    ...forPlugin,
    summary: 'Registers address and token of NetBox; there is one',
    params: noParams,
    query: anyQuery,
    body: pluginNetBoxSchema,
    reply: pluginNetBoxRowSchema,
  }),
  changeNetBox: route({
    method: 'PUT',
    path: '/netbox/endpoint/{id}',
    ...forPlugin,
    summary: 'Changes address or token of NetBox; what is left out stays',
    params: row,
    query: anyQuery,
    body: pluginNetBoxChangeSchema,
    reply: pluginNetBoxRowSchema,
  }),
  encryptionStatus: route({
    method: 'GET',
    path: '/admin/encryption/status',
    ...forPlugin,
    summary:
      'Whether credentials that NetBox sent can still be read; asked before NetBox changes its own key for them',
    params: noParams,
    query: anyQuery,
    reply: z.object({
      attestation_version: z.literal(1),
      /** Where our key is from: never from NetBox. */
      active_key_source: z.literal('env'),
      encrypted_credentials_verified: z.boolean(),
    }),
  }),
  setUpStatus: route({
    method: 'GET',
    path: '/extras/bootstrap-status',
    ...forPlugin,
    summary: 'Whether the registered NetBox can be kept: it answers, takes the token and is new enough',
    params: noParams,
    query: anyQuery,
    reply: setUpSchema,
  }),
  repairSetUp: route({
    method: 'POST',
    path: '/extras/custom-fields/reconcile',
    ...forPlugin,
    summary: 'The same before a repair; the update that follows makes the custom fields that are missing',
    params: noParams,
    query: anyQuery,
    reply: setUpSchema,
  }),
  tagPendingDeletion: route({
    method: 'PUT',
    path: '/intent/tag-pending-deletion',
    ...forPlugin,
    summary: 'Files an approval request for a deletion that was requested in NetBox, which tags the guest',
    params: noParams,
    query: anyQuery,
    body: pendingDeletionSchema,
    reply: pendingDeletionReplySchema,
  }),
  untagPendingDeletion: route({
    method: 'PUT',
    path: '/intent/untag-pending-deletion',
    ...forPlugin,
    summary: 'Withdraws that approval request, which removes the tag',
    params: noParams,
    query: anyQuery,
    body: pendingDeletionSchema,
    reply: pendingDeletionReplySchema,
  }),
  proxmoxVersion: route({
    method: 'GET',
    path: '/proxmox/version',
    ...forPlugin,
    summary: 'Version of Proxmox of each cluster',
    params: noParams,
    query: z.object(selectorQuery.shape),
    reply: z.array(z.record(z.string(), z.unknown())),
  }),
  proxmoxStorage: route({
    method: 'GET',
    path: '/proxmox/storage',
    ...forPlugin,
    summary: 'Storages of each cluster with their size and how much of it is used',
    params: noParams,
    query: z.object(selectorQuery.shape),
    reply: z.array(z.record(z.string(), z.unknown())),
  }),
  proxmoxSessions: route({
    method: 'GET',
    path: '/proxmox/sessions',
    ...forPlugin,
    summary: 'How each cluster is logged in to, without secrets',
    params: noParams,
    query: z.object(selectorQuery.shape),
    reply: z.array(z.record(z.string(), z.unknown())),
  }),
  firewallSummary: route({
    method: 'GET',
    path: '/proxmox/firewall/summary',
    ...forPlugin,
    summary: 'Firewall rules of the clusters; none are reported',
    params: noParams,
    query: anyQuery,
    reply: z.array(z.unknown()),
  }),
  cpuModels: route({
    method: 'GET',
    path: '/proxmox/datacenter/cpu-models',
    ...forPlugin,
    summary: 'Custom CPU models of the clusters; none are reported',
    params: noParams,
    query: anyQuery,
    reply: z.array(z.unknown()),
  }),
} as const;
