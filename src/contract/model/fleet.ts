import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows } from '../schemas/lenient.ts';
import { clusterSchema } from './cluster.ts';
import { guestSchema } from './guests/guest.ts';
import { clusterNodeSchema } from './node.ts';
import { haGroupSchema, haResourceSchema, haRuleSchema } from './placement.ts';
import { clusterStorageSchema } from './storage/storage.ts';

/** The fleet snapshot and the events of the fleet stream. */

/** The lists of fleet records. Every record has a stable `id` that starts with its kind. */
const recordLists = {
  clusters: lenientRows(clusterSchema).describe('The clusters.'),
  nodes: lenientRows(clusterNodeSchema).describe('The nodes.'),
  groups: lenientRows(haGroupSchema).describe('The HA groups.'),
  rules: lenientRows(haRuleSchema).describe('The HA rules.'),
  resources: lenientRows(haResourceSchema).describe('The HA resources.'),
  storages: lenientRows(clusterStorageSchema).describe('The storages. Missing in older versions.'),
  guests: lenientRows(guestSchema).describe(
    'The guests as Proxmox reports them. `/fleet/guest-states` has their effective state.',
  ),
};

export const fleetRecordsSchema = z.object(recordLists);
export type FleetRecords = z.infer<typeof fleetRecordsSchema>;

/** Any record of the fleet. */
export const fleetRecordSchema = z.union([
  clusterSchema,
  clusterNodeSchema,
  haGroupSchema,
  haRuleSchema,
  haResourceSchema,
  clusterStorageSchema,
  guestSchema,
]);
export type FleetRecord = z.infer<typeof fleetRecordSchema>;

const position = {
  schemaVersion: z.number().describe('The version of this format.'),
  epoch: z
    .string()
    .describe('Identifies one run of the aggregator. Sequence numbers of different runs are not comparable.'),
  seq: z.number().describe('Increases by one with every change.'),
  serverTimeMs: z
    .number()
    .describe(
      "The aggregator's time, in epoch milliseconds, so that clients can calculate ages despite clock differences.",
    ),
};

/** Body of `GET /fleet` and of the stream event `snapshot`. */
export const fleetSnapshotSchema = z.object({
  ...position,
  aggregatorVersion: z.string().catch('unknown').describe('The product version of the server.'),
  ...recordLists,
});
export type FleetSnapshot = z.infer<typeof fleetSnapshotSchema>;

/**
 * Stream event `begin`: starts a snapshot that is sent cluster by cluster (see {@link fleetPartSchema}). Deltas can
 * arrive in between. Changes to a cluster that has not been sent yet are included in its parts.
 */
export const fleetBeginSchema = lazyObject(() => ({
  ...position,
  aggregatorVersion: z.string().catch('unknown'),
  /** All clusters, in their state at the start of the snapshot. */
  clusters: recordLists.clusters,
}));
export type FleetBegin = z.infer<typeof fleetBeginSchema>;

/** Stream event `part`: records of one cluster. The cluster's own record is in the last part. */
export const fleetPartSchema = lazyObject(() => ({
  epoch: z.string(),
  seq: z.number(),
  /** Key of the cluster. */
  cluster: z.string(),
  /** If true, any record of this cluster that was not in its parts has been removed. */
  isLast: z.boolean(),
  records: fleetRecordsSchema,
}));
export type FleetPart = z.infer<typeof fleetPartSchema>;

/** Stream event `delta`: new and changed records, and the IDs of removed ones. */
export const fleetDeltaSchema = z.object({
  ...position,
  upserted: fleetRecordsSchema,
  removed: z.array(z.string()).catch([]),
});
export type FleetDelta = z.infer<typeof fleetDeltaSchema>;

/** Stream event `heartbeat`, sent when nothing changed for a while. */
export const fleetHeartbeatSchema = lazyObject(() => ({
  epoch: z.string(),
  seq: z.number(),
  serverTimeMs: z.number(),
  /** The interval between heartbeats. A client reconnects after it misses three. */
  intervalMs: lenientNumber,
}));
export type FleetHeartbeat = z.infer<typeof fleetHeartbeatSchema>;

/** Returns a set of empty record lists. */
export function emptyRecords(): FleetRecords {
  return { clusters: [], nodes: [], groups: [], rules: [], resources: [], storages: [], guests: [] };
}
