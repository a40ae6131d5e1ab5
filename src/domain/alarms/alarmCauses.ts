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

/**
 * Groups alarms that are sorted by urgency, and orders the groups by their most urgent alarm. Only a known dependency
 * files an alarm under a less severe one.
 */
export function groupByCause(alarms: readonly Alarm[]): AlarmGroup[] {
  const byId = new Map(alarms.map((alarm) => [alarm.id, alarm]));
  const roots = new Map(alarms.map((alarm) => [alarm, rootOf(alarm, byId)]));
  const leads = new Map<Alarm, Alarm>();
  const unexplained = alarms.filter((alarm) => roots.get(alarm) === alarm);
  const causes = unexplained.filter(({ explains }) => explains !== undefined);
  for (const alarm of unexplained) {
    const cause = causes.find((candidate) => isEffectOf(alarm, candidate));
    if (cause !== undefined) leads.set(alarm, cause);
    else if (isOutage(alarm)) causes.push(alarm);
  }
  const groups = new Map<Alarm, AlarmGroup>();
  for (const alarm of alarms) {
    let lead = roots.get(alarm) ?? alarm;
    for (let next = leads.get(lead); next !== undefined && !hides(next, alarm); next = leads.get(lead))
      lead = next;
    const group = groups.get(lead) ?? { alarm: lead, effects: [] };
    groups.set(lead, group);
    if (lead !== alarm) group.effects.push(alarm);
  }
  return [...groups.values()];
}

/** Returns the most severe alarm of a group. */
export function worstOf({
  alarm,
  effects,
}: {
  readonly alarm: Alarm;
  readonly effects: readonly Alarm[];
}): Alarm {
  return effects.reduce(
    (worst, effect) => (isAtLeast(severityOf(worst), severityOf(effect)) ? worst : effect),
    alarm,
  );
}

/** Follows the known dependencies of an alarm. Alarms that explain each other stay apart. */
function rootOf(alarm: Alarm, byId: ReadonlyMap<string, Alarm>): Alarm {
  const chain = [alarm];
  for (
    let cause = byId.get(alarm.explainedBy ?? '');
    cause !== undefined;
    cause = byId.get(cause.explainedBy ?? '')
  ) {
    if (chain.includes(cause)) return alarm;
    if (chain.some((effect) => cause !== undefined && hides(cause, effect))) break;
    chain.push(cause);
  }
  return chain.at(-1) ?? alarm;
}

function isEffectOf(alarm: Alarm, cause: Alarm): boolean {
  if (!isAtLeast(severityOf(cause), severityOf(alarm)) || hides(cause, alarm)) return false;
  return cause.explains?.includes(alarm.id) ?? isEffectOfOutage(alarm, cause);
}

/** A silenced row looks handled, so it must not absorb an alarm that is not silenced. */
function hides(cause: Alarm, effect: Alarm): boolean {
  return cause.acknowledged !== null && effect.acknowledged === null;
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
