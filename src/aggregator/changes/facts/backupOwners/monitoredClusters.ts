import type { BackupInventory } from '../../../collect/backups/backupInventory.ts';
import type { MutableFleetCollector } from '../../../collect/fleetCollector.ts';
import type { IntentCluster, MonitoredCluster } from '../clusterAccess.ts';

const storeTimeoutMs = 5_000;

/** Implements `ClusterApi.readMonitoredClusters` for the cluster `ownKey`. */
export async function readMonitoredClusters(
  clusters: readonly IntentCluster[],
  collector: Pick<MutableFleetCollector, 'records'>,
  inventory: BackupInventory,
  ownKey: string,
): Promise<MonitoredCluster[] | null> {
  const found: MonitoredCluster[] = [];
  for (const { key, api } of clusters) {
    const saved = await inventory.loadLatest(key, storeTimeoutMs);
    if (saved === undefined) return null;
    const { guests: vanished } = await inventory.loadVanished(key);
    const isOwn = key === ownKey;
    const isUnreachable = !isOwn && collector.records(key)?.clusters[0]?.freshness.error != null;
    found.push({ api, isOwn, isUnreachable, saved, vanished });
  }
  return found;
}
