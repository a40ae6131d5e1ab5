import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientText, openEnum } from '../../schemas/lenient.ts';
import { delayedReplicationSchema, replicaSchema } from './replication.ts';

/** A cluster's replication jobs, and what failovers have done to local disks. Times are epoch milliseconds. */

/** A replication job with its state and its volumes. */
export const replicationJobSchema = replicaSchema.omit({ hasVolumes: true }).extend({
  vmid: z.number(),
  schedule: lenientText.describe('`null` for the default, which is every 15 minutes.'),
  readError: z.string().optional().catch(undefined).describe('Why the state is only the last known one.'),
  lastAttemptMs: lenientNumber.describe('When the last sync started, whatever its result.'),
  nextSyncMs: lenientNumber.describe('When the next sync is due.'),
  runningSinceMs: lenientNumber.describe('When the current sync started; `null` if none is running.'),
  delay: delayedReplicationSchema.shape.problem
    .nullable()
    .catch(null)
    .describe('Why the job is late; `null` if it is not.'),
  targetVolumes: z
    .record(z.string(), z.array(z.string()).nullable())
    .catch({})
    .describe(
      "The guest's volumes on each active ZFS storage of the target; `null` where they cannot be listed.",
    ),
});
export type ReplicationJob = z.infer<typeof replicationJobSchema>;

/** A move of a guest to its replica without a migration, which leaves its latest data on the old node. */
export const replicaFailoverSchema = lazyObject(() => ({
  vmid: z.number(),
  from: z.string().describe('The node that had the guest before.'),
  to: z.string().describe('The node that has the replica.'),
  failedAtMs: z.number().describe('The latest time at which the old node can have failed.'),
  replicaAtMs: lenientNumber.describe('The last known sync before the failure.'),
  isExact: z.boolean().catch(false).describe('False if a later sync may have completed before the failure.'),
  newerData: openEnum(['atRisk', 'kept', 'overwritten']).describe(
    'The data on the old node. `atRisk`: the next sync overwrites it. `kept`: no enabled job does. `unknown`: its job or node was removed, or the configuration was moved back.',
  ),
  endedAtMs: lenientNumber.describe('When `newerData` became `overwritten` or `unknown`.'),
}));
export type ReplicaFailover = z.infer<typeof replicaFailoverSchema>;

/** A local volume that is not on the node of its guest's configuration. */
export const strandedVolumeSchema = z.object({
  vmid: z.number(),
  volume: z.string().describe('The volume ID.'),
  nodes: z.array(z.string()).describe('The node that has it, or the nodes that may have it.'),
});
export type StrandedVolume = z.infer<typeof strandedVolumeSchema>;

/** A list is rejected as a whole, because a missing job would look like a removed one. */
export const clusterReplicationSchema = lazyObject(() => ({
  jobs: z.array(replicationJobSchema).describe('All replication jobs of the cluster.'),
  failovers: z.array(replicaFailoverSchema).describe('Oldest first.'),
  strandedVolumes: z
    .array(strandedVolumeSchema)
    .describe('The local volumes that are not on the node of their guest.'),
  unreplicatedVmids: z
    .array(z.number())
    .describe('The HA guests with local disks whose last job was removed.'),
}));
export type ClusterReplication = z.infer<typeof clusterReplicationSchema>;
