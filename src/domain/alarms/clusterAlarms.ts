import type { Alarm } from './alarm.ts';
import type { AlarmContext } from './alarmContext.ts';
import type { AlarmSource } from './alarmSource.ts';
import { loadAlarms, storageAlarms } from './capacityAlarms.ts';
import { connectivityAlarms, incompleteDataAlarms } from './connectivityAlarms.ts';
import { guestAlarms } from './guestAlarms.ts';
import { nodeAlarms } from './nodeAlarms.ts';
import { plannedOutageAlarms } from './plannedOutageAlarms.ts';
import { quorumAlarms, voteAlarms } from './quorumAlarms.ts';
import { riskAlarms } from './riskAlarms.ts';
import { stackAlarms, unhealthyNodeAlarms } from './stackAlarms.ts';
import { backupAlarms, certificateAlarms, replicationAlarms } from './upkeepAlarms.ts';

/** The rules that apply only while the cluster's data is current. */
const currentDataRules = [
  nodeAlarms,
  plannedOutageAlarms,
  unhealthyNodeAlarms,
  guestAlarms,
  storageAlarms,
  loadAlarms,
  incompleteDataAlarms,
  backupAlarms,
  replicationAlarms,
  certificateAlarms,
  stackAlarms,
  voteAlarms,
  riskAlarms,
] as const satisfies ((input: AlarmContext) => Alarm[])[];

/** Evaluates all alarm rules for a cluster as of `nowMs`. The result is unsorted. */
export function clusterAlarms(source: AlarmSource, clusterId: string, nowMs: number): Alarm[] {
  const entry = source.clusterEntry(clusterId);
  const context = source.context(clusterId, nowMs);
  if (entry === undefined || context === undefined) return [];
  const hasOfflineNodes = source.offlineNodes(clusterId).length > 0;
  const input: AlarmContext = { source, entry, context, hasOfflineNodes, nowMs };
  return [
    ...quorumAlarms(input),
    ...connectivityAlarms(input),
    ...(context.lastKnown === null ? currentDataRules.flatMap((rule) => rule(input)) : []),
  ];
}
