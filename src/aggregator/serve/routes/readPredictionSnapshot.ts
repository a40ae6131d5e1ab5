import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { ClusterSnapshot } from '../../../ha/prediction/clusterSnapshot.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import { toClusterSnapshot } from '../../collect/model/toClusterSnapshot.ts';

/** Collects the cluster data that a prediction needs. */

/** How long a prediction waits for guest configurations and Ceph. Late data counts as unknown. */
const inputsTimeoutMs = 1_500;

export interface SnapshotSource {
  readonly collector: Pick<FleetCollector, 'ensureFresh' | 'ensureLocalResources' | 'records'>;
  /** The maximum age of the cluster's records. */
  readonly maxAgeMs: number;
  /** How long to wait for newer records. */
  readonly waitMs: number;
  /** Updates which guests serve storages in the cluster's record. */
  readonly readServedStorages?: (key: string) => Promise<unknown> | undefined;
}

/**
 * Reads what a prediction needs and returns the cluster's snapshot, or `null` if there is no such cluster.
 *
 * @param offlineNodes the nodes that fail or are taken out of service.
 * @param isAffected selects the guests whose configurations are needed. Default: those on `lostNodes`.
 */
export async function readPredictionSnapshot(
  { collector, maxAgeMs, waitMs, readServedStorages }: SnapshotSource,
  key: string,
  offlineNodes: readonly string[],
  isAffected: (guest: Guest) => boolean = ({ node }) => offlineNodes.includes(node ?? ''),
): Promise<ClusterSnapshot | null> {
  await collector.ensureFresh(maxAgeMs, waitMs, key);
  if (offlineNodes.length > 0) await readServedStorages?.(key);
  const vmids =
    collector
      .records(key)
      ?.guests.filter(isAffected)
      .map(({ vmid }) => vmid) ?? [];
  await collector.ensureLocalResources(key, vmids, inputsTimeoutMs, offlineNodes);
  return toClusterSnapshot(collector.records(key));
}
