import { type ClusterLimit, canAccessCluster } from '../../../contract/access/clusterLimit.ts';
import { emptyRecords, type FleetDelta, type FleetRecords } from '../../../contract/model/fleet.ts';
import { fleetListNames } from '../../../contract/model/fleetLists.ts';
import type { FleetCollector } from '../../collect/collector.ts';

/** Filters fleet data down to the clusters that an API key may access. */

/** Returns the cluster in an ID such as `cluster:prod` or `node:prod/pve1`, or `null` for any other text. */
export function clusterOfId(id: string): string | null {
  return /^\w+:([^/]+)/.exec(id)?.[1] ?? null;
}

/** Returns the keys of the clusters that a key can access. */
export function visibleClusters(collector: Pick<FleetCollector, 'readers'>, limit: ClusterLimit): string[] {
  return collector.readers.map(({ key }) => key).filter((key) => canAccessCluster(limit, key));
}

/** Like {@link FleetCollector.ensureFresh}, but never waits for a cluster that the key cannot access. */
export async function ensureVisibleClustersFresh(
  collector: Pick<FleetCollector, 'readers' | 'ensureFresh'>,
  limit: ClusterLimit,
  { maxAgeMs, waitMs }: { readonly maxAgeMs: number; readonly waitMs: number },
): Promise<void> {
  const keys = limit.clusters === null ? [undefined] : visibleClusters(collector, limit);
  await Promise.all(keys.map((key) => collector.ensureFresh(maxAgeMs, waitMs, key)));
}

/** Returns the records that a key can access, without their references to other clusters. */
export function limitRecords(records: FleetRecords, limit: ClusterLimit): FleetRecords {
  const limited = emptyRecords();
  for (const name of fleetListNames) {
    const list: unknown[] = limited[name];
    for (const record of records[name])
      if (canAccessCluster(limit, clusterOfId(record.id))) list.push(record);
  }
  limited.clusters = limited.clusters.map((cluster) =>
    cluster.duplicateOf === null || canAccessCluster(limit, cluster.duplicateOf)
      ? cluster
      : { ...cluster, duplicateOf: null },
  );
  return limited;
}

/** Returns the changes that a key can access, or `null` if there are none. */
export function limitChanges(
  delta: FleetDelta,
  limit: ClusterLimit,
): Pick<FleetDelta, 'upserted' | 'removed'> | null {
  const upserted = limitRecords(delta.upserted, limit);
  const removed = delta.removed.filter((id) => canAccessCluster(limit, clusterOfId(id)));
  const isEmpty = removed.length === 0 && fleetListNames.every((name) => upserted[name].length === 0);
  return isEmpty ? null : { upserted, removed };
}
