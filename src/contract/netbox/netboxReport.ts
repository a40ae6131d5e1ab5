import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';
import { netboxContractMessages } from './netboxContractMessages.ts';

/** Schemas of the report on a NetBox comparison or sync. */

/** The creation, update or removal of one NetBox object. */
export const netboxChangeSchema = lazyObject(() => ({
  action: openEnum(['create', 'update', 'remove']),
  /** Display name of the object type, such as `virtual machine`. */
  kind: z.string(),
  object: z.string(),
  /** The cluster's key, or `null` for an object that all clusters share. */
  cluster: lenientText,
  /** Key of the cluster, node or guest that the object belongs to, such as `vm:prod/105`. */
  subject: lenientText,
  /** The NetBox ID, or `null` if the object does not exist yet. */
  netboxId: lenientNumber,
  /** Its page in NetBox. */
  url: lenientText,
  reason: z.string(),
  /** True if the change marks or deletes an orphaned VM. */
  isSweep: z.boolean().catch(false).optional(),
  /** Values as display text. `before` is `null` for a new object. */
  fields: lenientRows(z.object({ field: z.string(), before: lenientText, after: z.string() })),
}));
export type NetBoxChange = z.infer<typeof netboxChangeSchema>;

/** A NetBox object that probably represents a Proxmox object. The user decides whether to adopt it. */
export const netboxPossibleMatchSchema = lazyObject(() => ({
  /** The name to pass when adopting it, such as `prod/105`. */
  name: z.string(),
  /** Its key, for syncing only this object, such as `vm:prod/105`. */
  subject: z.string(),
  object: z.string(),
  netboxId: z.number(),
  url: lenientText,
  /** Display text about the object's origin. */
  origin: z.string().catch(netboxContractMessages.defaultOrigin()),
  /** The number of objects that cannot be synced until the user accepts or rejects this match. */
  blockedCount: wireName('waiting', z.number().catch(0)),
  /** `name` of a possible match that has to be adopted first, or together with this one. */
  after: lenientText.optional(),
  /** The changes that adopting would cause. */
  changes: lenientRows(netboxChangeSchema).optional(),
}));

export type NetBoxPossibleMatch = z.infer<typeof netboxPossibleMatchSchema>;

/** A NetBox VM whose guest no longer exists in Proxmox. */
export const netboxOrphanSchema = lazyObject(() => ({
  netboxId: z.number(),
  url: lenientText,
  cluster: z.string(),
  vmid: z.number(),
  object: z.string(),
  status: z.string(),
  /** Whether an earlier sweep marked it. */
  isMarked: z.boolean().catch(false),
  /** The objects that NetBox would delete along with the VM. Listed in dry runs and for marked VMs. */
  deletes: z.array(z.string()).catch([]).optional(),
  /** The VM's IP addresses that have user-entered data. Deleting the VM only unassigns them. */
  retainedAddresses: wireName('keeps', z.array(z.string()).catch([]).optional()),
}));

export type NetBoxOrphan = z.infer<typeof netboxOrphanSchema>;

/** The result of a comparison with NetBox, or of a sync. */
export const netboxReportSchema = lazyObject(() => ({
  /** Identifies the run in NetBox's change log. */
  run: z.string(),
  /** True if the run only compared. */
  dryRun: z.boolean(),
  /** `host:port` of NetBox. */
  netbox: z.string(),
  netboxVersion: z.string(),
  /** The NetBox branch, or `null` for the main schema. */
  branch: lenientText,
  endedAtMs: z.number(),
  changes: lenientRows(netboxChangeSchema),
  /** The number of objects that were up to date. */
  unchanged: z.number(),
  /** Objects that could not be read or written. `cluster` is `null` for shared objects. */
  failed: lenientRows(
    z.object({ object: z.string(), cluster: lenientText, reason: wireName('why', z.string()) }),
  ),
  /** Possible matches: existing NetBox objects that are not updated until a user adopts them. */
  possibleMatches: wireName('questions', lenientRows(netboxPossibleMatchSchema)),
  /** Orphaned VMs: NetBox VMs whose guests no longer exist. */
  orphans: wireName('gone', lenientRows(netboxOrphanSchema)),
  /** The code that confirms a sweep of exactly these orphaned VMs. `null` if there are none. */
  sweepCode: lenientText,
  /** Clusters that were skipped because their data was unavailable. */
  skippedClusters: wireName(
    'unreadClusters',
    lenientRows(z.object({ cluster: z.string(), reason: wireName('why', z.string()) })),
  ),
  /** Informational notes about the run, as sentences. */
  notes: wireName('remarks', z.array(z.string()).catch([])),
  requests: z.object({ reads: z.number(), writes: z.number() }),
  durationMs: z.number(),
}));
export type NetBoxReport = z.infer<typeof netboxReportSchema>;
