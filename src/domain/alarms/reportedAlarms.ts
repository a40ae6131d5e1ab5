import { formatUtcOffset, utcOffsetMinutes } from '../../base/formatTime.ts';
import { joinSentences } from '../../base/text.ts';
import { alarmGuestLabel } from '../../contract/guestName.ts';
import type { AlarmDisplay, AlarmUpdate, StreamedAlarm } from '../../contract/model/alarms/alarmUpdate.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { toFleetId } from '../model/fleetIds.ts';
import type { ClusterEntry, ModelConnection } from '../model/fleetRecordLookup.ts';
import { type Alarm, type AlarmGuest, alarmTextFields } from './alarm.ts';
import { alarmKind, isAlarmKind } from './alarmKinds.ts';
import { alarmMessages } from './alarmMessages.ts';
import type { AlarmSource } from './alarmSource.ts';
import { localConnectivityAlarms } from './clusterAlarms.ts';
import { mapActionIds } from './fleetAlarms.ts';
import { namesOf } from './guestNames.ts';

/** Converts the alarms that a server has evaluated, and decides whether they still apply. */

/**
 * Returns a cluster's alarms as its server reported them. Returns `null` if the client must evaluate the rules itself:
 * the server does not report alarms, or the cluster's data is stale and no current alarm from the server explains why.
 */
export function reportedClusterAlarms(
  source: AlarmSource,
  entry: ClusterEntry,
  nowMs: number,
): Alarm[] | null {
  const { store, state } = entry.connection.connection;
  const update = store.alarmsOf(entry.record.key);
  if (update === undefined) return null;
  const reported = [...update.alarms, ...(update.advisories ?? [])].map((alarm) =>
    toAlarm(source, entry.connection, alarm, update),
  );
  const explainsStaleData =
    state.kind === 'live' && reported.some(({ kind }) => alarmKind(kind).scope === 'cluster');
  if (source.staleReason(entry.id) !== null && !explainsStaleData) return null;
  // Only the client knows the state of its connection, and which settings can fix a connection error.
  const localAlarms = localConnectivityAlarms(source, entry, nowMs);
  return [
    ...localAlarms.map((alarm) => ({
      ...alarm,
      sinceMs: reported.find(({ id }) => id === alarm.id)?.sinceMs ?? alarm.sinceMs,
    })),
    ...reported.filter((alarm) => !localAlarms.some(({ id }) => id === alarm.id)),
  ];
}

/** Whether a server reports advisories with its alarms, as it does since 0.8.0. */
export function reportsAdvisories({ connection: { store } }: ModelConnection): boolean {
  return [...store.list('clusters').values()].some(
    ({ key }) => store.alarmsOf(key)?.advisories !== undefined,
  );
}

/** Returns the alarms that a server has raised about itself. */
export function reportedServerAlarms(source: AlarmSource, connection: ModelConnection): Alarm[] {
  const update = connection.connection.store.alarmsOf(null);
  return update?.alarms.map((alarm) => toAlarm(source, connection, alarm, update)) ?? [];
}

/** Returns the id that a server's alarm has in the fleet model. */
export function reportedAlarmId(
  connectionId: string,
  { id, cluster }: Pick<StreamedAlarm, 'id' | 'cluster'>,
): string {
  return cluster === null ? `${serverAlarmPrefix(connectionId)}${id}` : toFleetId(connectionId, id);
}

/** For an alarm about the aggregator itself, returns the ID that the aggregator uses. Otherwise returns `null`. */
export function serverAlarmId({ id, connectionId }: Pick<Alarm, 'id' | 'connectionId'>): string | null {
  const prefix = serverAlarmPrefix(connectionId);
  return id.startsWith(prefix) ? id.slice(prefix.length) : null;
}

function serverAlarmPrefix(connectionId: string): string {
  return `aggregator connection:${connectionId} `;
}

function toAlarm(
  source: AlarmSource,
  { id: connectionId }: ModelConnection,
  alarm: StreamedAlarm,
  update: AlarmUpdate,
): Alarm {
  const toLocalId = (id: string): string => toFleetId(connectionId, id);
  const clusterId = update.cluster === null ? null : toLocalId(`cluster:${update.cluster}`);
  const display = alarm.display ?? summaryDisplay(alarm);
  const { acknowledgement } = alarm;
  const toLocalTime = (serverMs: number): number => source.toLocalTime(connectionId, serverMs);
  const ownerId = clusterId ?? `connection:${connectionId}`;
  return {
    id: reportedAlarmId(connectionId, { id: alarm.id, cluster: update.cluster }),
    kind: isAlarmKind(alarm.kind) ? alarm.kind : 'aggregator',
    reportedSeverity: alarm.severity,
    tone: display.tone,
    icon: display.icon,
    connectionId,
    clusterId,
    recordId: alarm.display === null ? ownerId : toLocalId(display.recordId),
    subject: display.subject,
    ...alarmTextFields(display.condition, display.impact),
    ...(display.timedCondition === null ? {} : { timedCondition: display.timedCondition }),
    sinceMs: display.hasStartTime ? toLocalTime(alarm.sinceMs) : null,
    ...(display.hasStartTime ? {} : { firstSeenMs: toLocalTime(alarm.sinceMs) }),
    mayHaveStartedEarlier: display.mayHaveStartedEarlier,
    explanation: withTimeZone(alarm.explanation, update.utcOffsetMinutes, alarm.sinceMs),
    nextStep: alarm.nextStep,
    guests: clusterId === null ? [] : alarm.guests.map((guest) => toGuest(source, clusterId, guest)),
    headlineIncludesGuest: display.headlineIncludesGuest,
    textIncludesAllGuests: display.textIncludesAllGuests,
    actions: display.actions.flatMap(({ label, action, isPremature }): ActionButton[] => {
      const local = mapActionIds(action, toLocalId);
      return local === null ? [] : [{ label, action: local, ...(isPremature && { isPremature }) }];
    }),
    ...(alarm.evidence && { evidence: alarm.evidence }),
    ...(alarm.explainedBy !== undefined && { explainedBy: toLocalId(alarm.explainedBy) }),
    ...(alarm.explains && { explains: alarm.explains.map(toLocalId) }),
    ...(display.advisory && { advisory: { ...display.advisory, subjects: alarm.advisory?.subjects ?? [] } }),
    isRecoveryFinished: display.isRecoveryFinished,
    acknowledged:
      acknowledgement === null
        ? null
        : {
            ...acknowledgement,
            atMs: toLocalTime(acknowledgement.atMs),
            expiresAtMs:
              acknowledgement.expiresAtMs === null ? null : toLocalTime(acknowledgement.expiresAtMs),
          },
  };
}

/** Builds fallback display fields for an alarm that the server sent without them. */
function summaryDisplay({ kind, severity, summary }: StreamedAlarm): AlarmDisplay {
  return {
    tone: severity === 'critical' ? 'fail' : 'warn',
    icon: severity === 'critical' ? 'error' : 'warning',
    recordId: '',
    subject: null,
    condition: { code: kind, params: {}, text: summary },
    timedCondition: null,
    impact: null,
    hasStartTime: false,
    mayHaveStartedEarlier: false,
    headlineIncludesGuest: false,
    textIncludesAllGuests: false,
    isRecoveryFinished: false,
    actions: [],
  };
}

function toGuest(
  source: AlarmSource,
  clusterId: string,
  { vmid, name, label, isStatusUnknown, isDown }: StreamedAlarm['guests'][number],
): AlarmGuest {
  const id = source.guestId(clusterId, vmid);
  const guest = source.guest(id);
  return {
    id,
    ...(guest === undefined ? { label: alarmGuestLabel({ vmid, name, label }), name } : namesOf(guest)),
    ...(isStatusUnknown && { isStatusUnknown }),
    ...(isDown && { isDown }),
  };
}

/** Names the server's time zone if a text contains a time of day that would be wrong on the local clock. */
function withTimeZone(text: string, serverOffsetMinutes: number | null, atMs: number): string {
  if (serverOffsetMinutes === null || serverOffsetMinutes === utcOffsetMinutes(atMs)) return text;
  return /(?:^|\s)\d\d:\d\d\b/.test(text)
    ? joinSentences(text, alarmMessages.serverTimeZone({ zone: formatUtcOffset(serverOffsetMinutes) }))
    : text;
}
