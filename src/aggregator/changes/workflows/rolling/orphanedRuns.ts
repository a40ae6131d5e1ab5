import type { RollingRecord } from '../../../store/repositories/rollingRepository.ts';

/** What decides whether any aggregator can continue a run. */
export interface RunOwnership {
  readonly hasCluster: (key: string) => boolean;
  /** The ID of this process. */
  readonly owner: string;
  readonly nowMs: number;
}

/** Whether the cluster of an unfinished run is unknown here, and no other aggregator is working on the run. */
export function isOrphaned(record: RollingRecord, { hasCluster, owner, nowMs }: RunOwnership): boolean {
  const isHeldElsewhere =
    record.lease_expires_at_ms > nowMs && record.lease_owner?.startsWith(owner) === false;
  return !hasCluster(record.cluster) && !isHeldElsewhere;
}
