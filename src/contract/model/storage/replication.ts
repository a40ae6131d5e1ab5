import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, openEnum } from '../../schemas/lenient.ts';

/** Schemas of storage replication jobs and their state. */

const optionalVolumes = z.array(z.string()).optional().catch(undefined);

/** A guest's replication job and the copy that it maintains. */
export const replicaSchema = lazyObject(() => ({
  jobId: z.string().describe('`105-0`.'),
  target: z.string().describe('The node that holds the copy.'),
  isEnabled: z.boolean().catch(true).describe('A disabled job keeps its copy, but no longer updates it.'),
  isReported: z
    .boolean()
    .catch(false)
    .describe(
      "False if the source node has never reported the job's state, so it is unknown whether a copy exists.",
    ),
  lastSyncMs: lenientNumber.describe(
    'When the last completed sync started, in epoch milliseconds. It is kept while the source node is ' +
      'offline. `null` if no sync has completed, or if the state is not reported.',
  ),
  failCount: lenientNumber.describe('The number of consecutive failures.'),
  error: z.string().optional().catch(undefined).describe('The error of the latest attempt, if it failed.'),
  cause: z.string().optional().catch(undefined).describe("The line of the job's log that explains `error`."),
  missingVolumes: optionalVolumes.describe(
    'The attached volumes that the job has yet to copy to the target.',
  ),
  unconfirmedVolumes: optionalVolumes.describe(
    'The volumes that may have been added after the last sync, on a storage that cannot be listed.',
  ),
  isStalled: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present if a sync has been running for too long.'),
  isBeingRemoved: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present if the job is marked for removal.'),
  hasVolumes: z
    .record(z.string(), z.boolean())
    .optional()
    .catch(undefined)
    .describe('Whether the target has disks of the guest, for each storage that could be listed.'),
}));
export type Replica = z.infer<typeof replicaSchema>;

/** The enabled replication jobs to one node. */
export const replicationTargetSchema = lazyObject(() => ({
  target: z.string().describe('The node that receives the replica.'),
  oldestSyncMs: lenientNumber.describe(
    "The earliest of the jobs' last sync times, in epoch milliseconds. Zero if a job has never completed," +
      ' and `null` if the state of a job is unknown.',
  ),
}));
export type ReplicationTarget = z.infer<typeof replicationTargetSchema>;

/** A disabled replication job. Its copy remains, and HA may restart the guest from it. */
export const disabledReplicationSchema = z.object({
  vmid: z.number(),
  target: z.string().describe('The node that receives the replica.'),
});

/** An enabled replication job that has not failed, but does not keep its copy current. */
export const delayedReplicationSchema = lazyObject(() => ({
  id: z.string().describe('The ID of the job.'),
  vmid: z.number(),
  target: z.string().describe('The node that receives the replica.'),
  problem: openEnum(['stale', 'stalled', 'neverCompleted']).describe(
    '`stale`: a sync is overdue. `stalled`: a sync has been running for too long. `neverCompleted`: there' +
      ' is no copy yet. `unknown`: neither Proxmox nor the schedule gives a time for the next sync.',
  ),
  lastSyncMs: lenientNumber.describe('When the last completed sync started, in epoch milliseconds.'),
  runningSinceMs: lenientNumber.describe(
    'When the running sync started, in epoch milliseconds. `null` if none is running.',
  ),
}));
export type DelayedReplication = z.infer<typeof delayedReplicationSchema>;
