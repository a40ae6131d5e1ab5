import * as z from 'zod';
import { lenientNumber, lenientText, openEnum } from './lenient.ts';
import { netboxObjectsSchema } from './netboxObjects.ts';
import { netboxReportSchema } from './netboxReport.ts';
import { noParams, noQuery, route } from './routes.ts';

/** Body of `GET /netbox`. */
export const netboxStateSchema = z.object({
  /** Address of NetBox, for links. */
  url: z.string().regex(/^https?:\/\//i),
  /** The update that runs now. */
  running: z
    .object({
      step: openEnum(['waiting', 'clusters', 'guests', 'netbox', 'writing']),
      done: z.number(),
      /** `null` while nobody knows how much there is. */
      of: lenientNumber,
    })
    .nullable()
    .catch(null),
  /** What the last update wrote; `null` before the first. */
  lastUpdate: netboxReportSchema.nullable().catch(null),
  /** Why the last update ended early; `null` when it did not. */
  lastError: lenientText,
  /** Epoch milliseconds; `null` without a schedule. */
  nextUpdateAtMs: lenientNumber,
  /** When NetBox's plugin last had this server write something, once its job is over; epoch milliseconds. */
  pluginWroteAtMs: lenientNumber.optional(),
});
export type NetBoxState = z.infer<typeof netboxStateSchema>;

const nameList = z.array(z.string().min(1).max(200)).max(10_000);

export const netboxUpdateSchema = z.strictObject({
  /** Clusters, nodes and guests to write, as `subject` of a change names them. Left out: all. */
  subjects: nameList.optional(),
  /** Objects that people entered and that are the same, as `name` of a question names them. */
  adopt: nameList.optional(),
  /** Marks the guests that are gone, in place of writing the difference. */
  sweep: z.strictObject({ code: z.string().max(64), delete: z.boolean().default(false) }).optional(),
});
export type NetBoxUpdate = z.infer<typeof netboxUpdateSchema>;

/** Routes of an aggregator that keeps a NetBox. */
export const netboxRoutes = {
  netboxState: route({
    method: 'GET',
    path: '/netbox',
    keyless: false,
    summary: 'The NetBox that is kept up to date: the update that runs, the last one and the next',
    params: noParams,
    query: noQuery,
    reply: netboxStateSchema,
  }),
  netboxDifference: route({
    method: 'GET',
    path: '/netbox/difference',
    keyless: false,
    summary: 'Compares Proxmox with NetBox now and tells what an update would write; writes nothing',
    params: noParams,
    query: noQuery,
    reply: netboxReportSchema,
  }),
  netboxObjects: route({
    method: 'GET',
    path: '/netbox/objects',
    keyless: false,
    summary:
      'What NetBox says of the clusters, nodes and guests that are kept there: page, site, tenant and role',
    params: noParams,
    query: noQuery,
    reply: netboxObjectsSchema,
  }),
  updateNetBox: route({
    method: 'POST',
    path: '/netbox/updates',
    keyless: false,
    permission: 'update_netbox',
    summary: 'Starts writing the difference, or a part of it',
    params: noParams,
    query: noQuery,
    body: netboxUpdateSchema,
    statuses: [202],
    reply: netboxStateSchema,
  }),
};
