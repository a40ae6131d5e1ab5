import * as z from 'zod';
import { lenientNumber, openEnum } from '../lenient.ts';

/** Schemas of storage replication jobs and their state. */

/** A guest's replication job and the copy that it maintains. */
export const replicaSchema = z.object({
  /** `105-0`. */
  jobId: z.string(),
  /** The node that holds the copy. */
  target: z.string(),
  /** A disabled job keeps its copy, but no longer updates it. */
  isEnabled: z.boolean().catch(true),
  /** False if the source node has never reported the job's state, so it is unknown whether a copy exists. */
  isReported: z.boolean().catch(false),
  /**
   * When the last completed sync started, in epoch milliseconds. It is kept while the source node is offline. `null`
   * if no sync has completed, or if the state is not reported.
   */
  lastSyncMs: lenientNumber,
  /** The number of consecutive failures. */
  failCount: lenientNumber,
});
export type Replica = z.infer<typeof replicaSchema>;

/** The enabled replication jobs to one node. */
export const replicationTargetSchema = z.object({
  target: z.string(),
  /**
   * The earliest of the jobs' last sync times, in epoch milliseconds. Zero if a job has never completed, and `null` if
   * the state of a job is unknown.
   */
  oldestSyncMs: lenientNumber,
});
export type ReplicationTarget = z.infer<typeof replicationTargetSchema>;

/** A disabled replication job. Its copy remains, and HA may restart the guest from it. */
export const disabledReplicationSchema = z.object({ vmid: z.number(), target: z.string() });
export type DisabledReplication = z.infer<typeof disabledReplicationSchema>;

/** An enabled replication job that has not failed, but does not keep its copy current. */
export const delayedReplicationSchema = z.object({
  id: z.string(),
  vmid: z.number(),
  target: z.string(),
  /**
   * `stale`: a sync is overdue. `stalled`: a sync has been running for too long. `neverCompleted`: there is no copy
   * yet. `unknown`: neither Proxmox nor the schedule gives a time for the next sync.
   */
  problem: openEnum(['stale', 'stalled', 'neverCompleted']),
  /** When the last completed sync started, in epoch milliseconds. */
  lastSyncMs: lenientNumber,
  /** When the running sync started, in epoch milliseconds. `null` if none is running. */
  runningSinceMs: lenientNumber,
});
export type DelayedReplication = z.infer<typeof delayedReplicationSchema>;
