import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientRows, lenientText } from '../schemas/lenient.ts';

/** Schemas of the NetBox objects that the extension shows for clusters, nodes and guests. */

/** A cluster, node or guest in NetBox. The values are NetBox's display names, or `null` if not set. */
export const netboxObjectSchema = lazyObject(() => ({
  /** Its key: `cluster:prod`, `device:prod/pve1` or `vm:prod/105`. */
  subject: z.string(),
  netboxId: z.number(),
  /** Its page in NetBox. */
  url: z.string().regex(/^https?:\/\//i),
  name: lenientText,
  status: lenientText,
  site: lenientText,
  tenant: lenientText,
  role: lenientText,
}));
export type NetBoxObject = z.infer<typeof netboxObjectSchema>;

/** Body of `GET /netbox/objects`. */
export const netboxObjectsSchema = z.object({ objects: lenientRows(netboxObjectSchema) });
