import type { Cluster } from './cluster.ts';
import type { ClusterReplication, ReplicationJob } from './storage/replicationJob.ts';
import { hasJobFailed, nextChangeMs } from './storage/replicationJobState.ts';

/** Reads the replication jobs in a cluster's record. */

/** The replication of a cluster without jobs. */
export const noReplication: ClusterReplication = {
  jobs: [],
  failovers: [],
  strandedVolumes: [],
  unreplicatedVmids: [],
};

/** Returns a cluster's replication, or `null` if it is unknown. */
export function replicationOf(cluster: Cluster | undefined): ClusterReplication | null {
  return cluster?.replication ?? (cluster?.mode === 'standalone' ? noReplication : null);
}

const unreportedFields = {
  isEnabled: true,
  lastSyncMs: null,
  failCount: null,
  schedule: null,
  lastAttemptMs: null,
  nextSyncMs: null,
  runningSinceMs: null,
  delay: null,
  isReported: false,
  targetVolumes: {},
};

/** Returns the failing, delayed and disabled jobs. Servers up to 0.6.0 send only these, in three lists. */
export function jobsWithProblems(cluster: Cluster): ReplicationJob[] {
  if (cluster.replication !== undefined) return cluster.replication.jobs.filter(hasProblem);
  return [
    ...(cluster.failedReplications ?? []).map((job) => ({
      ...job,
      jobId: job.id,
      failCount: 1,
      error: job.error ?? undefined,
    })),
    ...(cluster.delayedReplications ?? []).map((job) => ({ ...job, jobId: job.id, delay: job.problem })),
    ...(cluster.disabledReplications ?? []).map((job) => ({ ...job, jobId: '', isEnabled: false })),
  ].map((job) => ({ ...unreportedFields, ...job }));
}

/** Returns whether a failover has left data of a guest on a node that exists nowhere else. */
export function holdsNewerData(
  { failovers, strandedVolumes }: ClusterReplication,
  vmid: number,
  node: string,
): boolean {
  return (
    failovers.some(
      (failover) => failover.vmid === vmid && failover.from === node && failover.endedAtMs === null,
    ) || strandedVolumes.some((volume) => volume.vmid === vmid && volume.nodes.includes(node))
  );
}

/**
 * Returns the job with a guest's newest replica. Its time is unknown if the source node has never reported it.
 *
 * @param optionalVolumes what the replica may lack if there is no complete one.
 */
export function newestUsableReplica(
  cluster: Cluster,
  vmid: number,
  isOnline: (node: string) => boolean,
  optionalVolumes: readonly string[],
): ReplicationJob | undefined {
  const missing = (job: ReplicationJob): readonly string[] => job.missingVolumes ?? [];
  return replicationOf(cluster)
    ?.jobs.filter((job) => job.vmid === vmid && isOnline(job.target))
    .filter((job) => mayHaveSynced(job) && missing(job).every((volume) => optionalVolumes.includes(volume)))
    .sort((a, b) => missing(a).length - missing(b).length || (b.lastSyncMs ?? 0) - (a.lastSyncMs ?? 0))[0];
}

/** Whether a replica is known to come from a working job. Any other may be incomplete, or older than the last backup. */
export function isReplicaConfirmed(job: ReplicationJob): boolean {
  return job.lastSyncMs !== null && !hasProblem(job) && !job.unconfirmedVolumes?.length;
}

/** Whether a job's reported state shows that its replica predates a time. A stored or outdated state may lack later syncs. */
export function isReplicaOlderThan(job: ReplicationJob, timeMs: number): boolean {
  if (job.lastSyncMs === null || job.failCount === null) return false;
  return job.lastSyncMs < timeMs && timeMs < (nextChangeMs(job) ?? Number.POSITIVE_INFINITY);
}

function mayHaveSynced({ lastSyncMs, isReported, targetVolumes }: ReplicationJob): boolean {
  const lists = Object.values(targetVolumes);
  const isTargetEmpty = lists.length > 0 && lists.every((ids) => ids?.length === 0);
  return lastSyncMs !== null || (!isReported && !isTargetEmpty);
}

function hasProblem(job: ReplicationJob): boolean {
  return hasJobFailed(job) || job.delay !== null || !job.isEnabled;
}
