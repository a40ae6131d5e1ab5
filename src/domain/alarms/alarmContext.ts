import type { ClusterContext } from '../model/clusterContext.ts';
import type { DueTime } from '../model/dueTime.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';
import type { AlarmSource } from './alarmSource.ts';

/** The input of an alarm rule: one cluster at one point in time. */
export interface AlarmContext {
  readonly source: AlarmSource;
  readonly entry: ClusterEntry;
  readonly context: ClusterContext;
  /**
   * Whether any node is offline and not intentionally off, which would explain missing votes and an unresponsive HA
   * master.
   */
  readonly hasOfflineNodes: boolean;
  readonly nowMs: number;
  /** A rule that compares a time with `nowMs` declares it here, because a round without news evaluates nothing. */
  readonly due: DueTime;
}
