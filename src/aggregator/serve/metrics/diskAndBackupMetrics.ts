import type { ClusterNode } from '../../../contract/model/node.ts';
import { zfsPoolCondition } from '../../../contract/model/storage/zfsPoolCondition.ts';
import { onlyIfCurrent, type ScrapedCluster } from './clusterMetrics.ts';
import { countBy, type Metric, type Sample, singleSample, toSeconds } from './metric.ts';

/** The Prometheus metrics of a cluster's disks, replication and backups. */

/** Returns a metric's samples for each online node. */
function perOnlineNode(samples: (node: ClusterNode) => readonly Sample[]): Metric<ScrapedCluster>['samples'] {
  return onlyIfCurrent(({ list }) =>
    list('nodes')
      .filter(({ online }) => online === true)
      .flatMap((node) =>
        samples(node).map(([labels, value]): Sample => [{ node: node.name, ...labels }, value]),
      ),
  );
}

/** Returns a part of a node's disk health, unless its last read failed. */
function currentDiskHealth<Part extends 'zfsPools' | 'disks'>({ diskHealth }: ClusterNode, name: Part) {
  return diskHealth?.readErrors.some(({ part }) => part === name) === false ? diskHealth[name] : null;
}

/** The metrics of a cluster's disks, replication and backups. */
export const diskAndBackupMetrics: readonly Metric<ScrapedCluster>[] = [
  {
    name: 'proxbox_zfs_pool_healthy',
    help: 'Whether the ZFS pool is online and not degraded.',
    samples: perOnlineNode((node) =>
      (currentDiskHealth(node, 'zfsPools') ?? []).map(({ name, health }) => {
        const condition = zfsPoolCondition(health);
        return [{ pool: name }, condition === 'unknown' ? null : condition === 'online'];
      }),
    ),
  },
  {
    name: 'proxbox_zfs_cache_bytes',
    help: "Size of the node's ZFS cache, which Proxmox counts as used memory.",
    samples: perOnlineNode(({ zfsCacheBytes }) => singleSample(zfsCacheBytes)),
  },
  {
    name: 'proxbox_thin_pool_metadata_used_ratio',
    help: "Usage of the metadata of the storage's LVM thin pool, from 0 to 1.",
    samples: onlyIfCurrent(({ list }) =>
      list('storages').map(({ name, node, metadataRatio }) => [
        { storage: name, node: node ?? '' },
        metadataRatio,
      ]),
    ),
  },
  {
    name: 'proxbox_disks',
    help: "Number of the node's physical disks by SMART result: passed, failed or unknown.",
    samples: perOnlineNode((node) => {
      const disks = currentDiskHealth(node, 'disks');
      if (disks === null) return [];
      const failed = disks.flagged.filter(({ smartFailure }) => smartFailure !== null).length;
      const counts = {
        passed: disks.count - disks.unknownCount - failed,
        failed,
        unknown: disks.unknownCount,
      };
      return Object.entries(counts).map(([smart, count]) => [{ smart }, count]);
    }),
  },
  {
    name: 'proxbox_ssd_life_left_ratio',
    help: "Lowest remaining write endurance of the node's SSDs, from 0 to 1.",
    samples: perOnlineNode((node) => {
      const percent = currentDiskHealth(node, 'disks')?.minLifeLeftPercent ?? null;
      return singleSample(percent === null ? null : percent / 100);
    }),
  },
  {
    name: 'proxbox_replication_problems',
    help: 'Number of replication jobs by problem: failed, stale, stalled, neverCompleted or unknown.',
    samples: onlyIfCurrent(
      ({ cluster: { failedReplications: failed, delayedReplications: delayed, replicationError } }) =>
        failed === null && delayed === null
          ? []
          : countBy(
              'problem',
              [...(failed ?? []).map(() => 'failed'), ...(delayed ?? []).map(({ problem }) => problem)],
              failed === null || delayed === null || replicationError !== null
                ? []
                : ['failed', 'stale', 'stalled', 'neverCompleted', 'unknown'],
            ),
    ),
  },
  {
    name: 'proxbox_replication_oldest_sync_timestamp_seconds',
    help: 'Oldest last sync of the enabled replication jobs to the target node. 0 if a job has never completed.',
    samples: onlyIfCurrent(({ cluster }) =>
      cluster.replicationTargets.map(({ target, oldestSyncMs }) => [{ target }, toSeconds(oldestSyncMs)]),
    ),
  },
  {
    name: 'proxbox_backup_job_ok',
    help: 'Whether the enabled backup job runs as scheduled without failures. 0 if it failed, hangs or was missed, or if a backup is missing.',
    samples: onlyIfCurrent(({ cluster }) =>
      (cluster.backups?.jobs ?? []).map(({ id, storage, state }) => [
        { backup_job: id, storage: storage ?? '' },
        ['unknown', 'notRun', 'disabled'].includes(state) ? null : state === 'ok' || state === 'running',
      ]),
    ),
  },
  {
    name: 'proxbox_backup_job_last_run_timestamp_seconds',
    help: 'When the backup job last started on any node.',
    samples: onlyIfCurrent(({ cluster }) =>
      (cluster.backups?.jobs ?? []).map(({ id, storage, lastRunMs }) => [
        { backup_job: id, storage: storage ?? '' },
        toSeconds(lastRunMs),
      ]),
    ),
  },
  {
    name: 'proxbox_backup_oldest_success_timestamp_seconds',
    help: 'Oldest last successful backup of the guests that are in an enabled job and have one.',
    samples: onlyIfCurrent(({ cluster }) => singleSample(toSeconds(cluster.backups?.oldestSuccessMs))),
  },
  {
    name: 'proxbox_guest_backups',
    help: 'Number of guests by the state of their backups, excluding templates: usable, newestCorrupt, corrupt, unusable, notFound, none, notVisible or unknown.',
    samples: onlyIfCurrent(({ cluster, list }) =>
      cluster.backups === null
        ? []
        : countBy(
            'state',
            list('guests').flatMap(({ template, backup }) => (template ? [] : (backup?.state ?? 'unknown'))),
            ['usable', 'newestCorrupt', 'corrupt', 'unusable', 'notFound', 'none', 'notVisible', 'unknown'],
          ),
    ),
  },
  {
    name: 'proxbox_guest_backup_health',
    help: 'Number of guests by their result on the Backups page, excluding templates: missing, unknown, atRisk, awaitingFirst or ok.',
    samples: onlyIfCurrent(({ cluster }) =>
      Object.entries(cluster.backups?.healthCounts ?? {}).map(([health, count]) => [{ health }, count]),
    ),
  },
  {
    name: 'proxbox_guests_without_backup_job',
    help: 'Number of guests that are not in any enabled backup job, excluding templates.',
    samples: onlyIfCurrent(({ cluster }) => singleSample(cluster.backups?.uncoveredCount)),
  },
];
