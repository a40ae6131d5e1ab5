import * as z from 'zod';
import { noParams, noQuery, route } from '../http/routeDefinition.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';
import { netboxObjectsSchema } from './netboxObjects.ts';
import { netboxReportSchema } from './netboxReport.ts';

/** Route definitions for the NetBox sync. */

/** Body of `GET /netbox`. */
export const netboxStateSchema = lazyObject(() => ({
  /** NetBox's URL, for links. */
  url: z.string().regex(/^https?:\/\//i),
  /** The sync that is currently running. */
  running: z
    .object({
      step: openEnum(['waiting', 'clusters', 'guests', 'netbox', 'writing']),
      done: z.number(),
      /** The total, or `null` while it is unknown. */
      total: wireName('of', lenientNumber),
    })
    .nullable()
    .catch(null),
  /** The result of the last sync, or `null` before the first. */
  lastUpdate: netboxReportSchema.nullable().catch(null),
  /** The error that ended the last sync, or `null` if it completed. */
  lastError: lenientText,
  /** Epoch milliseconds; `null` without a schedule. */
  nextUpdateAtMs: lenientNumber,
  /** When the last finished plugin job wrote to NetBox, in epoch milliseconds. */
  lastPluginWriteMs: wireName('pluginWroteAtMs', lenientNumber.optional()),
}));
export type NetBoxState = z.infer<typeof netboxStateSchema>;

const nameList = z.array(z.string().min(1).max(200)).max(10_000);

export const netboxUpdateSchema = lazyStrictObject(() => ({
  /** The clusters, nodes and guests to write, by the `subject` of their changes. Default: all. */
  subjects: nameList.optional(),
  /** The possible matches to accept, each identified by its `name` in the report. */
  adopt: nameList.optional(),
  /** Marks or deletes the orphaned VMs instead of writing the difference. */
  sweep: z.strictObject({ code: z.string().max(64), delete: z.boolean().default(false) }).optional(),
}));
export type NetBoxUpdate = z.infer<typeof netboxUpdateSchema>;

/** The routes of an aggregator that syncs to NetBox. */
export const netboxRoutes = {
  netboxState: route({
    method: 'GET',
    path: '/netbox',
    isPublic: false,
    summary: 'Returns the state of the running, last and next NetBox sync',
    params: noParams,
    query: noQuery,
    reply: netboxStateSchema,
  }),
  netboxDiff: route({
    method: 'GET',
    path: '/netbox/difference',
    isPublic: false,
    summary: 'Compares Proxmox with NetBox and returns the changes that a sync would write',
    params: noParams,
    query: noQuery,
    reply: netboxReportSchema,
  }),
  netboxObjects: route({
    method: 'GET',
    path: '/netbox/objects',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the synced clusters, nodes and guests with their NetBox page, site, tenant and role',
    params: noParams,
    query: noQuery,
    reply: netboxObjectsSchema,
  }),
  updateNetBox: route({
    method: 'POST',
    path: '/netbox/updates',
    isPublic: false,
    permission: 'update_netbox',
    summary: 'Starts a full or partial NetBox sync',
    params: noParams,
    query: noQuery,
    body: netboxUpdateSchema,
    statuses: [202],
    reply: netboxStateSchema,
  }),
};
