import { plainText } from '../../base/text.ts';
import { DueTime } from '../model/dueTime.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';
import { type Alarm, clusterAlarm } from './alarm.ts';
import type { AlarmContext } from './alarmContext.ts';
import { alarmKind } from './alarmKinds.ts';
import { alarmMessages } from './alarmMessages.ts';
import type { AlarmSource } from './alarmSource.ts';
import { declareDueTimes } from './declareDueTimes.ts';
import { withDiagnosis } from './diagnosis.ts';
import { backupAlarms, certificateAlarms, failedThawAlarms } from './rules/backupAndCertificateAlarms.ts';
import { backupJobAlarms } from './rules/backupJobAlarms.ts';
import { loadAlarms, storageAlarms, systemDiskAlarms } from './rules/capacityAlarms.ts';
import { cephAlarms } from './rules/cephAlarms.ts';
import { checkAlarms } from './rules/checkAlarms.ts';
import { connectivityAlarms } from './rules/connectivityAlarms.ts';
import { disabledStorageAlarms } from './rules/disabledStorageAlarms.ts';
import { diskAlarms } from './rules/diskAlarms.ts';
import { exposedBackupAlarms, prunedBackupAlarms } from './rules/exposedBackupAlarms.ts';
import { failedNodes } from './rules/failedNodes.ts';
import { isLimitedByPool } from './rules/fullPools.ts';
import { guestAlarms } from './rules/guestAlarms.ts';
import { haStackAlarms, unhealthyNodeAlarms } from './rules/haStackAlarms.ts';
import { lostGuestAlarms } from './rules/lostGuestAlarms.ts';
import { lostMountAlarms } from './rules/lostMountAlarms.ts';
import { missingDataAlarms } from './rules/missingDataAlarms.ts';
import { nodeAlarmMessages } from './rules/nodeAlarmMessages.ts';
import { flappingAlarms, nodeAlarms } from './rules/nodeAlarms.ts';
import { plannedOutageAlarms } from './rules/plannedOutageAlarms.ts';
import { quorumAlarms, voteAlarms } from './rules/quorumAlarms.ts';
import { rejoinedNodeAlarms } from './rules/rejoinedNodeAlarms.ts';
import { removedNodeAlarms } from './rules/removedNodeAlarms.ts';
import { replicaFailoverAlarms } from './rules/replicaFailoverAlarms.ts';
import { replicationAlarms } from './rules/replicationAlarms.ts';
import { riskAlarms } from './rules/riskAlarms.ts';
import { rollingUpdateAlarms } from './rules/rollingUpdateAlarms.ts';
import { skippedCheckAlarms } from './rules/skippedChecks.ts';
import { startObstacleAlarms } from './rules/startObstacleAlarms.ts';

/** Runs all alarm rules for one cluster. */

/** The rules that apply only while the cluster's data is current. */
const currentDataRules = [
  nodeAlarms,
  plannedOutageAlarms,
  rejoinedNodeAlarms,
  removedNodeAlarms,
  unhealthyNodeAlarms,
  lostGuestAlarms,
  exposedBackupAlarms,
  prunedBackupAlarms,
  guestAlarms,
  storageAlarms,
  disabledStorageAlarms,
  lostMountAlarms,
  startObstacleAlarms,
  cephAlarms,
  loadAlarms,
  missingDataAlarms,
  diskAlarms,
  backupAlarms,
  failedThawAlarms,
  backupJobAlarms,
  replicationAlarms,
  replicaFailoverAlarms,
  certificateAlarms,
  checkAlarms,
  skippedCheckAlarms,
  systemDiskAlarms,
  haStackAlarms,
  voteAlarms,
  riskAlarms,
] as const satisfies ((input: AlarmContext) => Alarm[])[];

/**
 * Evaluates all alarm rules for a cluster as of `nowMs`. The result is unsorted. A rule that throws does not affect the
 * others, and causes an alarm of its own.
 *
 * @param due receives the time at which the rules must run again.
 */
export function clusterAlarms(
  source: AlarmSource,
  clusterId: string,
  nowMs: number,
  due = new DueTime(nowMs),
): Alarm[] {
  const entry = source.clusterEntry(clusterId);
  if (entry === undefined) return [];
  const input = ruleInput(source, entry, nowMs, due);
  if (input !== undefined) source.errors.attempt(clusterId, 'due times', () => declareDueTimes(input));
  const isCurrent = input?.context.staleReason === null;
  const rules = entry.record.onlyMyGuests
    ? [
        connectivityAlarms,
        ...(isCurrent ? [guestAlarms, missingDataAlarms, checkAlarms, skippedCheckAlarms] : []),
      ]
    : [
        quorumAlarms,
        connectivityAlarms,
        flappingAlarms,
        rollingUpdateAlarms,
        ...(isCurrent ? currentDataRules : []),
      ];
  const alarms =
    input === undefined
      ? []
      : rules.flatMap(
          (rule, index) =>
            source.errors.attempt(clusterId, `rule ${index}`, () =>
              rule(input).map((alarm) => withDiagnosis(input, alarm)),
            ) ?? [],
        );
  const causes = alarms.filter(
    ({ kind, recordId }) => kind !== 'guestDiskFull' || !isLimitedByPool(source, clusterId, recordId),
  );
  return [
    ...dropRedundantToleranceAlarm(source, clusterId, withGuestsDownElsewhere(causes)),
    ...evaluationAlarms(source, entry),
  ];
}

/** Replaces the impact "no guests down" of a node's alarm while guests are down elsewhere in the cluster. */
function withGuestsDownElsewhere(alarms: Alarm[]): Alarm[] {
  const isHarmless = ({ impactMessage }: Alarm): boolean =>
    impactMessage?.code === nodeAlarmMessages.noGuestsDown.code;
  if (!alarms.some(isHarmless)) return alarms;
  const guests = alarms.flatMap(({ kind, guests }) => (alarmKind(kind).hasGuestsDown === true ? guests : []));
  if (guests.length === 0) return alarms;
  const count = new Set(guests.filter(({ isStatusUnknown }) => !isStatusUnknown).map(({ id }) => id)).size;
  const impactMessage =
    count === 0
      ? nodeAlarmMessages.otherGuestsUnknown.message()
      : nodeAlarmMessages.guestsDownElsewhere.message({ count });
  return alarms.map((alarm) =>
    isHarmless(alarm) ? { ...alarm, impact: impactMessage.text, impactMessage } : alarm,
  );
}

/** Drops the `noFailureTolerance` alarm if Ceph is its cause and a Ceph alarm already reports the same risk. */
function dropRedundantToleranceAlarm(source: AlarmSource, clusterId: string, alarms: Alarm[]): Alarm[] {
  const isRedundant =
    alarms.some(
      ({ kind }) => kind === 'cephNoRedundancy' || kind === 'cephDegraded' || kind === 'cephBlocked',
    ) && source.failureTolerance(clusterId)?.cause === 'ceph';
  return isRedundant ? alarms.filter(({ kind }) => kind !== 'noFailureTolerance') : alarms;
}

/** Evaluates only the rules about unreachable clusters and servers, and reports this client's evaluation errors. */
export function localConnectivityAlarms(source: AlarmSource, entry: ClusterEntry, nowMs: number): Alarm[] {
  const input = ruleInput(source, entry, nowMs, new DueTime(nowMs));
  const alarms = input && source.errors.attempt(entry.id, 'connectivity', () => connectivityAlarms(input));
  return [...(alarms ?? []), ...evaluationAlarms(source, entry)];
}

function ruleInput(
  source: AlarmSource,
  entry: ClusterEntry,
  nowMs: number,
  due: DueTime,
): AlarmContext | undefined {
  const context = source.errors.attempt(entry.id, 'context', () => source.context(entry.id, nowMs));
  const hasOfflineNodes = failedNodes(source, entry.id).length > 0;
  return context && { source, entry, context, hasOfflineNodes, nowMs, due };
}

function evaluationAlarms(source: AlarmSource, entry: ClusterEntry): Alarm[] {
  const error = source.errors.firstErrorMessage(entry.id);
  if (error === null) return [];
  return [
    clusterAlarm(entry, {
      kind: 'evaluationFailed',
      tone: 'unknown',
      icon: 'bug',
      condition: alarmMessages.evaluationFailed,
      explanation: alarmMessages.evaluationFailedExplanation({ error: plainText(error, 200) }),
      nextStep: alarmMessages.evaluationFailedNextStep(),
    }),
  ];
}
