import type { Cluster } from '../../contract/model/cluster.ts';
import type { FleetAlarm } from '../../contract/model/fleetAlarm.ts';
import { alarmEngineMessages as messages } from './alarmEngineMessages.ts';

/** Whether a cluster's backups are being read for the first time. A failed read also ends this. */
export function areBackupsPending({ backups, freshness, sections }: Cluster): boolean {
  return backups === null && freshness.error === null && sections.resources.readAtMs !== null;
}

/** Returns the alarm that marks a reply as incomplete, because a cluster or its backups have not been read yet. */
export function notReadAlarm(cluster: Cluster, part: 'cluster' | 'backups', sinceMs: number): FleetAlarm {
  return {
    id: `notRead ${cluster.id}`,
    kind: 'notRead',
    severity: 'warning',
    cluster: cluster.key,
    subject: cluster.name,
    summary: part === 'cluster' ? messages.notRead() : messages.backupsNotRead(),
    explanation: part === 'cluster' ? messages.notReadExplanation() : messages.backupsNotReadExplanation(),
    nextStep: messages.notReadNextStep(),
    guests: [],
    sinceMs,
    acknowledgement: null,
  };
}
