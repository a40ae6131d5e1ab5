import { groupBy } from '../../../base/groupBy.ts';
import type { Cluster } from '../../../contract/model/cluster.ts';
import type { Replica, ReplicationTarget } from '../../../contract/model/storage/replication.ts';
import type { ClusterReplication, ReplicationJob } from '../../../contract/model/storage/replicationJob.ts';
import { hasJobFailed } from '../../../contract/model/storage/replicationJobState.ts';

/** Derives the replication fields of cluster and guest records from the list of jobs. */

export interface KnownReplication {
  /** Absent until the jobs have been read. */
  readonly record?: ClusterReplication | undefined;
  /** Whether every enabled job has a report. */
  readonly isComplete: boolean;
  /** Why the jobs, or the states on an online node, could not be read. */
  readonly error: string | null;
}

export const unknownReplication: KnownReplication = { isComplete: false, error: null };

type ReplicationFields = Pick<
  Cluster,
  | 'replication'
  | 'failedReplications'
  | 'delayedReplications'
  | 'disabledReplications'
  | 'replicationTargets'
  | 'replicationError'
>;

/** Returns a cluster's fields. Problems are listed at once, but "no problems" needs a report of every job. */
export function replicationFields({
  record,
  isComplete,
  error,
}: KnownReplication = unknownReplication): ReplicationFields {
  const jobs = record?.jobs ?? [];
  const failed = jobs.filter(hasJobFailed).map(({ jobId, vmid, target, error = null, lastSyncMs }) => ({
    id: jobId,
    vmid,
    target,
    error,
    lastSyncMs,
  }));
  const delayed = jobs.flatMap(({ jobId, vmid, target, lastSyncMs, runningSinceMs, delay }) =>
    delay === null ? [] : { id: jobId, vmid, target, lastSyncMs, runningSinceMs, problem: delay },
  );
  const disabled = jobs.flatMap(({ vmid, target, isEnabled }) => (isEnabled ? [] : { vmid, target }));
  return {
    ...(record && { replication: record }),
    failedReplications: failed.length > 0 || isComplete ? failed : null,
    delayedReplications: delayed.length > 0 || isComplete ? delayed : null,
    ...(disabled.length > 0 && { disabledReplications: disabled }),
    replicationTargets: summarizeTargets(jobs),
    replicationError: error,
  };
}

/** Returns the replicas of each guest, by VMID. */
export function replicasByGuest(jobs: readonly ReplicationJob[]): Map<number, Replica[]> {
  return new Map([...groupBy(jobs, ({ vmid }) => vmid)].map(([vmid, own]) => [vmid, own.map(replicaOf)]));
}

function replicaOf({
  vmid,
  schedule,
  readError,
  lastAttemptMs,
  nextSyncMs,
  runningSinceMs,
  delay,
  targetVolumes,
  ...replica
}: ReplicationJob): Replica {
  const listed = Object.entries(targetVolumes).flatMap(([storage, ids]) =>
    ids === null ? [] : [[storage, ids.length > 0] as const],
  );
  return listed.length === 0 ? replica : { ...replica, hasVolumes: Object.fromEntries(listed) };
}

/** Returns, for each target node, the oldest last-sync time among its enabled jobs. */
function summarizeTargets(replicas: readonly Replica[]): ReplicationTarget[] {
  const oldest = new Map<string, number | null>();
  for (const { target, isReported, lastSyncMs } of replicas.filter(({ isEnabled }) => isEnabled)) {
    const oldestSoFar = oldest.get(target);
    oldest.set(
      target,
      oldestSoFar === null || !isReported
        ? null
        : Math.min(oldestSoFar ?? Number.POSITIVE_INFINITY, lastSyncMs ?? 0),
    );
  }
  return [...oldest].map(([target, oldestSyncMs]) => ({ target, oldestSyncMs }));
}
