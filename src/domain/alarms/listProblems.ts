import { type Alarm, severityOf } from './alarm.ts';
import { type AlarmGroup, groupByCause, isOutage, worstOf } from './alarmCauses.ts';
import { alarmKind } from './alarmKinds.ts';
import { needsAttention } from './alarmProminence.ts';
import type { AlarmSource } from './alarmSource.ts';
import { shouldReportFailureTolerance } from './rules/failedNodes.ts';

/** Relates advisories to the other alarms, so that one cause is one problem. */

/** Omits the alarms of a cluster that another one states or implies. */
export function withoutSuperseded(source: AlarmSource, alarms: readonly Alarm[]): readonly Alarm[] {
  const advisories = alarms.filter(({ advisory }) => advisory !== undefined);
  if (advisories.length === 0) return alarms;
  const isSuperseded = (alarm: Alarm): boolean => {
    switch (alarm.kind) {
      case 'storageFilling':
        return alarms.some((other) => severityOf(other) === 'critical' && isForecastOf(other, alarm));
      case 'failureTolerance':
        // The alarm about the offline node is the problem, and a planned reboot must not add a warning.
        return !shouldReportFailureTolerance(source, alarm.clusterId ?? '');
      case 'noFailureTolerance':
        return advisories.some(({ kind }) => kind === 'failureTolerance');
      case 'noBackupJob':
        return namesAllGuests(
          advisories.filter(({ kind }) => kind === 'noBackup' || kind === 'backupsAtRisk'),
          alarm,
        );
      default:
        return false;
    }
  };
  return alarms.filter((alarm) => !isSuperseded(alarm));
}

/** Groups sorted alarms by their cause. Silenced advisories come last. */
export function listProblems(source: AlarmSource, alarms: readonly Alarm[]): AlarmGroup[] {
  const groups = groupByCause(alarms.filter((alarm) => alarm.advisory === undefined));
  const byAlarm = new Map(groups.map((group) => [worstOf(group), group]));
  const causes = groups.filter(({ alarm }) => needsAttention(alarm));
  for (const alarm of alarms) {
    if (alarm.advisory === undefined) continue;
    const cause = causes.find((group) => !isSilencedAdvisory(alarm) && explains(source, group.alarm, alarm));
    if (cause === undefined) byAlarm.set(alarm, { alarm, effects: [] });
    else cause.effects.push(alarm);
  }
  return alarms
    .toSorted((a, b) => Number(isSilencedAdvisory(a)) - Number(isSilencedAdvisory(b)))
    .flatMap((alarm) => byAlarm.get(alarm) ?? []);
}

/** Whether an alarm is an advisory that a user has silenced. A summary lists it only on request. */
export function isSilencedAdvisory({ advisory, acknowledged }: Alarm): boolean {
  return advisory !== undefined && acknowledged !== null;
}

function isForecastOf(alarm: Alarm, { kind, recordId }: Alarm): boolean {
  const isFull = alarm.kind === 'storageFull' || alarm.kind === 'systemDiskFull';
  return kind === 'storageFilling' && isFull && alarm.recordId === recordId;
}

function namesAllGuests(alarms: readonly Alarm[], { guests }: Alarm): boolean {
  const ids = new Set(alarms.flatMap((alarm) => alarm.guests.map(({ id }) => id)));
  return guests.length > 0 && guests.every(({ id }) => ids.has(id));
}

function explains(source: AlarmSource, alarm: Alarm, advisory: Alarm): boolean {
  if (alarm.clusterId !== advisory.clusterId) return false;
  const { area } = alarmKind(alarm.kind);
  if (advisory.kind === 'failureTolerance') {
    const cause = source.failureTolerance(advisory.clusterId ?? '')?.cause;
    // A guest that cannot start elsewhere usually has a cause of its own.
    if (cause === 'guests') return false;
    return isOutage(alarm) || alarm.kind === 'haInactive' || (area === 'ceph' && cause === 'ceph');
  }
  if (advisory.kind === 'noBackup') return area === 'backups' && namesAllGuests([alarm], advisory);
  return isForecastOf(alarm, advisory);
}
