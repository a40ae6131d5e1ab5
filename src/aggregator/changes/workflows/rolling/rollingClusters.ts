import type { Clock } from '../../../../base/clock.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import type { AlarmEngine } from '../../../alarms/engine/alarmEngine.ts';
import type { FleetCollector } from '../../../collect/collector.ts';
import { toClusterSnapshot } from '../../../collect/model/toClusterSnapshot.ts';
import { readNodeUpdates } from '../../../collect/updates/nodeUpdates.ts';
import { type KernelObservationStore, withPinnedKernel } from '../../../store/records/pinnedKernel.ts';
import type { IntentService } from '../intentService.ts';
import type { RollingCluster } from './liveState.ts';

/** Provides rolling updates with access to a cluster's API, records, alarms and package updates. */

export interface RollingClusterSources {
  readonly intent: Pick<IntentService, 'clusterOf'>;
  readonly collector: Pick<FleetCollector, 'apiClient' | 'records'>;
  readonly alarms: Pick<AlarmEngine, 'read'>;
  readonly clock: Clock;
  readonly kernels: KernelObservationStore;
  readonly readSnapshot: (clusterKey: string, node: string) => Promise<ClusterSnapshot | null>;
}

/** Returns the lookup of clusters for rolling updates. It returns `null` for a cluster that is not configured. */
export function createClusterLookup(sources: RollingClusterSources): (key: string) => RollingCluster | null {
  const { intent, collector, alarms, clock } = sources;
  return (key) => {
    const cluster = intent.clusterOf(key);
    const client = collector.apiClient(key);
    if (cluster === null || client === null) return null;
    return {
      ...cluster,
      clock,
      getWithLongTimeout: client.get,
      records: () => toClusterSnapshot(collector.records(key)),
      readSnapshot: (node) => sources.readSnapshot(key, node),
      readAlarms: () => alarms.read(key),
      readUpdates: async (node) =>
        withPinnedKernel(sources.kernels, key, await readNodeUpdates(client.get, node, clock)),
    };
  };
}
