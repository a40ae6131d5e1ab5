import * as z from 'zod';
import { lenientNumber, lenientRows, lenientText, openEnum } from './lenient.ts';

/** One object that is made, changed or removed in NetBox. */
export const netboxChangeSchema = z.object({
  action: openEnum(['create', 'update', 'remove']),
  /** For people: `virtual machine`. */
  kind: z.string(),
  object: z.string(),
  /** Key of the cluster; `null` for what all clusters share. */
  cluster: lenientText,
  /** Names the cluster, node or guest that it is a part of: `vm:prod/105`. */
  subject: lenientText,
  /** Number in NetBox; `null` for an object that is not there. */
  netboxId: lenientNumber,
  /** Its page in NetBox. */
  url: lenientText,
  reason: z.string(),
  /** Values as text for people; `before` is `null` for an object that is made. */
  fields: lenientRows(z.object({ field: z.string(), before: lenientText, after: z.string() })),
});
export type NetBoxChange = z.infer<typeof netboxChangeSchema>;

/** An object in NetBox that seems to be one of Proxmox, which somebody has to say. */
export const netboxQuestionSchema = z.object({
  /** What says that it is the same: `prod/105`. */
  name: z.string(),
  /** As `subject` of a change names it, for an update of this one alone: `vm:prod/105`. */
  subject: z.string(),
  object: z.string(),
  netboxId: z.number(),
  url: lenientText,
  /** How it got there, in words. */
  origin: z.string().catch('entered by hand'),
  /** Parts that wait for the answer. */
  waiting: z.number().catch(0),
  /** `name` of a question that has to be answered first, or together with this one. */
  after: lenientText.optional(),
  /** What adopting would write. */
  changes: lenientRows(netboxChangeSchema).optional(),
});

export type NetBoxQuestion = z.infer<typeof netboxQuestionSchema>;

/** A virtual machine in NetBox whose guest is gone from Proxmox. */
export const netboxGoneSchema = z.object({
  netboxId: z.number(),
  url: lenientText,
  cluster: z.string(),
  vmid: z.number(),
  object: z.string(),
  status: z.string(),
  /** Whether an earlier run marked it as gone. */
  isMarked: z.boolean().catch(false),
  /** Everything that NetBox would delete along with it. In dry runs, and for marked VMs. */
  deletes: z.array(z.string()).catch([]).optional(),
  /** Its addresses with user data, which a deletion unassigns and keeps. */
  keeps: z.array(z.string()).catch([]).optional(),
});

export type NetBoxGone = z.infer<typeof netboxGoneSchema>;

/** What a comparison with NetBox found, or what an update wrote. */
export const netboxReportSchema = z.object({
  /** Names the run in NetBox's change log. */
  run: z.string(),
  /** True when nothing was to be written. */
  dryRun: z.boolean(),
  /** `host:port` of NetBox. */
  netbox: z.string(),
  netboxVersion: z.string(),
  /** Branch of NetBox that it is about; `null` for NetBox itself. */
  branch: lenientText,
  endedAtMs: z.number(),
  changes: lenientRows(netboxChangeSchema),
  /** Objects that were as they should be. */
  unchanged: z.number(),
  /** Objects that NetBox refused, that cannot be written or were not read, each with a sentence; `cluster` is `null` for all. */
  failed: lenientRows(z.object({ object: z.string(), cluster: lenientText, why: z.string() })),
  questions: lenientRows(netboxQuestionSchema),
  gone: lenientRows(netboxGoneSchema),
  /** Names exactly the guests that are gone, for a sweep; `null` when there are none. */
  sweepCode: lenientText,
  /** Clusters that were left out. */
  unreadClusters: lenientRows(z.object({ cluster: z.string(), why: z.string() })),
  remarks: z.array(z.string()).catch([]),
  requests: z.object({ reads: z.number(), writes: z.number() }),
  durationMs: z.number(),
});
export type NetBoxReport = z.infer<typeof netboxReportSchema>;
