import type { Clock } from '../../../base/clock.ts';
import { isNoResponse, mayBeWrongServer } from '../../../contract/model/networkFailure.ts';
import { alarmKind, isAlarmKind } from '../../../domain/alarms/alarmKinds.ts';
import { backupTargetOf } from '../../../domain/alarms/rules/backupAndCertificateAlarms.ts';
import { isIsolated } from '../../../domain/states/nodeStates.ts';
import { nameText } from '../../../domain/text/labels.ts';
import type { MutableFleetCollector } from '../../collect/fleetCollector.ts';
import type { AlarmEngine } from '../engine/alarmEngine.ts';
import type { FleetPolling } from './notificationService.ts';
import { whyUnchecked } from './whyUnchecked.ts';

/** Reports the state of cluster polling to the notification service. */

/** How long a poll may be overdue. It exceeds the longest backoff for a failing cluster. */
const maxOverdueMs = 120_000;

/** Describes a collector's polling to the notification service. */
export function createFleetPolling(
  collector: MutableFleetCollector,
  engine: Pick<AlarmEngine, 'evaluatedAtMs'>,
  clock: Clock,
  pollIntervalMs: () => number,
): FleetPolling {
  return {
    pollIntervalMs,
    hasCluster: (key) => collector.readers.some((reader) => reader.key === key),
    watch: () => collector.watch({ guestConfigs: true }),
    clusters: () => collector.readers.map(({ key }) => key),
    hasLeftBackupTarget(alarm) {
      const target = backupTargetOf(alarm);
      if (target === null) return false;
      const index = collector.backups(alarm.cluster ?? '')?.reader.index();
      return alarm.guests.some(({ vmid }) => index?.hasLeftTarget(vmid, target));
    },
    lostGuestsOf({ kind, cluster, guests }) {
      const records = collector.records(cluster ?? '');
      if (records === null || !isAlarmKind(kind) || alarmKind(kind).namesFormerGuests) return [];
      const listed = new Set(records.guests.map(({ vmid }) => vmid));
      const missing = guests.filter(({ vmid }) => !listed.has(vmid));
      const { lostGuests = [], isLossCheckPending } = records.clusters[0]?.checks ?? {};
      const lost = missing.filter(({ vmid }) => lostGuests.some((other) => other.vmid === vmid));
      return lost.length === 0 && missing.length > 0 && isLossCheckPending ? null : lost;
    },
    hasDismissedGuest({ kind, cluster, guests }) {
      const dismissed = collector.records(cluster ?? '')?.clusters[0]?.checks?.dismissedGuests ?? [];
      return kind === 'guestsLost' && guests.some(({ vmid }) => dismissed.includes(vmid));
    },
    whyUnchecked(alarm) {
      const reader = collector.backups(alarm.cluster ?? '')?.reader;
      return reader && whyUnchecked(alarm, reader);
    },
    hasBootedSince(key, epochMs, minNodes) {
      const nodes = collector.records(key)?.nodes ?? [];
      return (
        nodes.length >= minNodes &&
        nodes.every(
          ({ online, uptimeSeconds, statistics }) =>
            online === false ||
            statistics?.state === 'stale' ||
            clock.now() - (uptimeSeconds ?? 0) * 1000 > epochMs,
        )
      );
    },
    hasRestartedSince: (key, name, epochMs) =>
      collector
        .records(key)
        ?.clusters[0]?.checks?.restartsAfterOutage?.some(
          ({ node, detectedMs }) => nameText(node) === name && detectedMs >= epochMs,
        ) === true,
    isOnlyIsolated({ kind, cluster, subject }) {
      if (kind !== 'nodeLost' && kind !== 'partitioned') return false;
      const nodes = (collector.records(cluster ?? '')?.nodes ?? []).filter(({ name, online }) =>
        kind === 'partitioned' ? online === false : nameText(name) === subject,
      );
      // The records show a node's return before its alarm has ended.
      const areResponding = nodes.every((node) => node.online === true || isIsolated(node));
      return areResponding && (nodes.length > 0 || kind === 'partitioned');
    },
    isCutOff(key) {
      const code = collector.records(key)?.clusters[0]?.freshness.error?.code;
      return code !== undefined && (isNoResponse(code) || mayBeWrongServer(code));
    },
    isProgressing(key) {
      const attemptMs = collector.records(key)?.clusters[0]?.freshness.lastAttemptMs ?? null;
      if (attemptMs === null) return false;
      const ageMs = Math.max(clock.now() - attemptMs, clock.monotonicMs() - engine.evaluatedAtMs);
      return ageMs < 2 * pollIntervalMs() + maxOverdueMs;
    },
  };
}
