import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { ReplicaEvidence } from '../../../domain/backups/restoreSources.ts';
import type { MutableFleetCollector } from '../fleetCollector.ts';
import { isReplicaStorage } from '../replication/replicaVolumes.ts';

const maxAgeMs = 30_000;
const timeoutMs = 3_000;

/**
 * Reads the replicas of a cluster's guests. A job keeps its last sync time after its volumes are gone, so the targets
 * are listed too. Resolves to `null` if the jobs are not known.
 */
export async function readReplicas(
  collector: MutableFleetCollector,
  cluster: string,
  clock: Clock,
): Promise<ReplicaEvidence[] | null> {
  const records = collector.records(cluster);
  const replication = collector.replication(cluster);
  if (records === null || replication === null) return null;
  if (records.clusters[0]?.mode === 'standalone') return [];
  await waitWithTimeout(replication.ensure(maxAgeMs), clock, timeoutMs);
  const { replicas, late } = replication.known;
  if (replicas === null) return null;
  const jobs = [...replicas].flatMap(([vmid, own]) => own.map((job) => ({ ...job, vmid })));
  const pools = records.storages.filter(isReplicaStorage);
  const isReachable = records.clusters[0]?.freshness.error === null;
  return jobs.map(({ vmid, jobId, target, isEnabled, isReported, failCount, lastSyncMs }) => ({
    vmid,
    node: target,
    isReported,
    syncedAtMs: lastSyncMs,
    isCurrent: isEnabled && failCount === 0 && late?.some(({ id }) => id === jobId) !== true,
    volumes: new Map(
      pools
        .filter(({ node }) => node === target)
        .map(({ name }) => [
          name,
          isReachable ? (replication.volumesOf(vmid, target).get(name) ?? null) : null,
        ]),
    ),
  }));
}
