import { cephMetrics } from './cephMetrics.ts';
import { checkMetrics } from './checkMetrics.ts';
import { onlyIfCurrent, type ScrapedCluster } from './clusterMetrics.ts';
import { diskAndBackupMetrics } from './diskAndBackupMetrics.ts';
import type { Metric } from './metric.ts';

/** The Prometheus metrics of a cluster's storages, Ceph, replication and backups. */
export const storageMetrics: readonly Metric<ScrapedCluster>[] = [
  {
    name: 'proxbox_storage_used_ratio',
    help: 'Usage of the storage, from 0 to 1. The node is empty for a shared storage.',
    samples: onlyIfCurrent(({ list }) =>
      list('storages').map(({ name, node, usedRatio }) => [{ storage: name, node: node ?? '' }, usedRatio]),
    ),
  },
  ...diskAndBackupMetrics,
  ...cephMetrics,
  ...checkMetrics,
];
