import { isAtLeast } from '../../contract/model/alarms/alarmSeverity.ts';
import type { Alarm } from './alarm.ts';
import { severityOf } from './alarm.ts';
import { outageRoleOf } from './alarmKinds.ts';

/** Groups the alarms that have one cause. */

/** How long after the start of an outage a new warning is attributed to it. */
export const attributionWindowMs = 15 * 60_000;
/** An effect can be detected this long before its outage. */
const detectionLeadMs = 60_000;

/** An alarm with the others that it explains. */
export interface AlarmGroup {
  readonly alarm: Alarm;
  readonly effects: Alarm[];
}

/** Whether an alarm reports the loss of a node or of quorum. */
export function isOutage({ kind }: { readonly kind: string }): boolean {
  return outageRoleOf(kind) === 'clusterOutage' || outageRoleOf(kind) === 'nodeOutage';
}

/** Groups alarms that are sorted by urgency. No alarm is filed under a less severe one. */
export function groupByCause(alarms: readonly Alarm[]): AlarmGroup[] {
  const all = alarms.map((alarm): AlarmGroup => ({ alarm, effects: [] }));
  const causes = all.filter(({ alarm }) => alarm.explains !== undefined);
  const groups: AlarmGroup[] = [];
  for (const group of all) {
    const cause = causes.find(({ alarm }) => isEffectOf(group.alarm, alarm));
    if (cause !== undefined) {
      cause.effects.push(group.alarm);
      continue;
    }
    groups.push(group);
    if (isOutage(group.alarm)) causes.push(group);
  }
  return groups;
}

function isEffectOf(alarm: Alarm, cause: Alarm): boolean {
  if (!isAtLeast(severityOf(cause), severityOf(alarm)) || isNewSinceAcknowledgment(alarm, cause))
    return false;
  return cause.explains?.includes(alarm.id) ?? isEffectOfOutage(alarm, cause);
}

/** An acknowledged row looks handled, so it must not absorb a problem that the user has not seen. */
function isNewSinceAcknowledgment(alarm: Alarm, { acknowledged }: Alarm): boolean {
  if (acknowledged === null || alarm.acknowledged !== null) return false;
  return (alarm.sinceMs ?? alarm.firstSeenMs ?? Number.POSITIVE_INFINITY) > acknowledged.atMs;
}

function isEffectOfOutage(alarm: Alarm, outage: Alarm): boolean {
  if (alarm.clusterId !== outage.clusterId) return false;
  const role = outageRoleOf(alarm.kind);
  switch (role) {
    case 'independent':
      return false;
    case 'nodeSymptom':
      return alarm.recordId === outage.recordId;
    case 'guestOutage':
      // It stays a row of its own, because its fix differs from that of the outage.
      return false;
    case 'clusterOutage':
    case 'nodeOutage':
      return role !== outageRoleOf(outage.kind) && startedWith(alarm, outage);
    case 'sideEffect':
    case 'transientEffect':
      return severityOf(alarm) !== 'critical' && startedWith(alarm, outage);
  }
}

function startedWith(alarm: Alarm, outage: Alarm): boolean {
  const startMs = alarm.sinceMs ?? alarm.firstSeenMs;
  const outageMs = outage.sinceMs ?? outage.firstSeenMs;
  if (startMs === undefined || outageMs === undefined) return false;
  return startMs >= outageMs - detectionLeadMs && startMs <= outageMs + attributionWindowMs;
}
