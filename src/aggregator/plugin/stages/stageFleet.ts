import type { Clock } from '../../../base/clock.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import type { PveClusterReader } from '../../collect/endpoints/clusterReader.ts';
import type { SyncProgress } from '../../netbox/compareWithNetBox.ts';
import { createFleetAccess } from '../../netbox/fleetAccess.ts';
import type { SyncFleetAccess } from '../../netbox/netboxRun.ts';
import { ClusterUnavailableError } from './stageRequest.ts';
import { syncStageMessages } from './syncStageMessages.ts';

/** Gives a stage of the NetBox plugin's sync job access to the clusters that it covers. */

export interface StageFleetOptions {
  readonly collector: FleetCollector;
  readonly readers: readonly PveClusterReader[];
  readonly clock: Clock;
  readonly onProgress: (progress: SyncProgress) => void;
}

/** Maximum wait for a cluster's guest list. */
const listTimeoutMs = 60_000;

/**
 * Returns access to these clusters only. A cluster whose guest list times out is skipped. If all are skipped, reading
 * fails with {@link ClusterUnavailableError}.
 */
export function createStageFleet(keys: readonly string[], options: StageFleetOptions): SyncFleetAccess {
  const { collector, readers, clock, onProgress } = options;
  let refreshedKeys: string[] = [];
  const refresh = async (): Promise<string[]> => {
    const refreshResults = await Promise.all(keys.map((key) => refreshCluster(key, collector, clock)));
    refreshedKeys = keys.filter((_key, index) => refreshResults[index]);
    if (refreshedKeys.length === 0)
      throw new ClusterUnavailableError(syncStageMessages.guestListTimeout({ clusters: keys.join(', ') }));
    return refreshedKeys;
  };
  const snapshot = () => {
    const parts = refreshedKeys.flatMap((key) => collector.records(key) ?? []);
    const all = <List extends keyof FleetRecords>(list: List) =>
      parts.flatMap((part): FleetRecords[List][number][] => part[list]);
    return {
      ...collector.snapshot(),
      clusters: all('clusters'),
      nodes: all('nodes'),
      groups: all('groups'),
      rules: all('rules'),
      resources: all('resources'),
      storages: all('storages'),
      guests: all('guests'),
    };
  };
  return createFleetAccess(
    { refresh, snapshot },
    readers.filter(({ key }) => keys.includes(key)),
    onProgress,
  );
}

/**
 * Polls a cluster until its guest list is current. A poll can finish without slow lists, which is acceptable for
 * display but not for a sync.
 *
 * @returns false if the list does not arrive in time
 */
async function refreshCluster(
  cluster: string,
  collector: Pick<FleetCollector, 'refresh' | 'records'>,
  clock: Clock,
): Promise<boolean> {
  const startedMs = clock.now();
  do {
    await collector.refresh(cluster);
    const record = collector.records(cluster)?.clusters[0];
    const { readAtMs, error } = record?.sections.resources ?? { readAtMs: null, error: null };
    // Stop waiting if the cluster is missing or has an error. The comparison reports the reason.
    if (record === undefined || record.freshness.error !== null || error !== null) return true;
    if (readAtMs !== null && readAtMs >= startedMs) return true;
  } while (clock.now() - startedMs < listTimeoutMs);
  return false;
}
