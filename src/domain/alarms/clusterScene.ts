import type { ClusterContext } from '../model/clusterContext.ts';
import type { ClusterEntry } from '../model/connectedRecords.ts';
import type { AlarmSource } from './alarmSource.ts';

/** A cluster at one moment, as its alarms are made from it. */
export interface ClusterScene {
  readonly source: AlarmSource;
  readonly entry: ClusterEntry;
  readonly context: ClusterContext;
  /** Nodes are lost or were sent away, so that missing votes and an absent manager have their explanation. */
  readonly hasLostNodes: boolean;
  readonly nowMs: number;
}
