import { joinSentences } from '../../../base/text.ts';
import { alarmSeverities } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { Cluster } from '../../../contract/model/cluster.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import type { Ceph } from '../../../contract/model/storage/ceph.ts';
import { internalCephStorages } from '../../../domain/states/cephStates.ts';
import { alarmEngineMessages as messages } from './alarmEngineMessages.ts';

/** Builds the alarms that keep a reply from looking healthy while data is missing. */

const texts = {
  cluster: [messages.notPolled, messages.notPolledExplanation],
  ceph: [messages.cephNotPolled, messages.cephNotPolledExplanation],
  disks: [messages.disksNotLoaded, messages.disksNotLoadedExplanation],
  backups: [messages.backupsNotLoaded, messages.backupsNotLoadedExplanation],
} as const;
type Part = keyof typeof texts;

/**
 * Returns a part of a cluster whose first read has neither succeeded nor failed yet, or `null` if there is none.
 *
 * @param isStarting whether polling has just started, in which case the cached Ceph status can be arbitrarily old.
 */
export function pendingPart(
  { backups, ceph, freshness, sections, onlyMyGuests }: Cluster,
  nodes: readonly ClusterNode[],
  isStarting: boolean,
): Part | null {
  if (onlyMyGuests || freshness.error !== null || sections.resources.readAtMs === null) return null;
  if (backups === null) return 'backups';
  if (ceph !== null && isCephPending(ceph, isStarting)) return 'ceph';
  return nodes.some(areDisksPending) ? 'disks' : null;
}

function isCephPending(ceph: Ceph, isStarting: boolean): boolean {
  const isLoading = ceph.state === 'notLoaded' || ceph.state === 'pending';
  return isLoading && (isStarting || ceph.status === null) && internalCephStorages(ceph).length > 0;
}

function areDisksPending({ online, diskHealth }: ClusterNode): boolean {
  if (online !== true || diskHealth === null) return false;
  return (['zfsPools', 'disks'] as const).some(
    (name) => diskHealth[name] === null && !diskHealth.readErrors.some(({ part }) => part === name),
  );
}

/** Returns the alarm that marks a reply as incomplete, because a cluster or a part of it has not been read yet. */
export function dataPendingAlarm(cluster: Cluster, part: Part, sinceMs: number): FleetAlarm {
  const [summary, explanation] = texts[part];
  return {
    id: `dataPending ${cluster.id}`,
    kind: 'dataPending',
    severity: 'warning',
    cluster: cluster.key,
    subject: cluster.name,
    summary: summary(),
    explanation: explanation(),
    nextStep: messages.retryHint(),
    guests: [],
    sinceMs,
    acknowledgement: null,
  };
}

/** Returns the unconfirmed alarms of a cluster that are more severe than its current ones, marked as unconfirmed. */
export function decisiveUnconfirmedAlarms(
  unconfirmed: readonly FleetAlarm[],
  current: readonly FleetAlarm[],
): FleetAlarm[] {
  const rank = ({ severity }: FleetAlarm): number => alarmSeverities.indexOf(severity);
  return unconfirmed
    .filter((alarm) => alarm.severity !== 'info' && current.every((other) => rank(other) > rank(alarm)))
    .map((alarm) => ({
      ...alarm,
      summary: messages.unconfirmed({ summary: alarm.summary }),
      explanation: joinSentences(messages.unconfirmedExplanation(), alarm.explanation),
    }));
}
