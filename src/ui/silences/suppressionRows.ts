import { formatDay, formatDayAndTime } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import { guestTitle, type NamedGuest } from '../../contract/guestName.ts';
import type {
  IntentionallyOffMark,
  SharedAcknowledgement,
  Silence,
} from '../../contract/model/alarms/acknowledgement.ts';
import { parseIntendedMark } from '../../contract/model/alarms/intendedAdvisory.ts';
import { baseAlarmId, parseMountMarkName } from '../../contract/model/alarms/suppressionScope.ts';
import { intendedMessages } from '../../domain/alarms/advisories/advisoryMessages.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { alarmKind, isAlarmKind } from '../../domain/alarms/alarmKinds.ts';
import { alarmStatusMessages } from '../../domain/alarms/alarmMessages.ts';
import { acknowledgementText } from '../../domain/alarms/alarmStatus.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import { backupServerKinds } from '../../domain/alarms/kinds/serverKinds.ts';
import type { Acknowledgement } from '../../domain/alarms/suppression/acknowledgement.ts';
import { toSharedAlarm } from '../../domain/alarms/suppression/sharedAcknowledgements.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ModelConnection } from '../../domain/model/fleetRecordLookup.ts';
import { headlineWithCluster } from '../../domain/notifications/clusterHeadline.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { nameText } from '../../domain/text/labels.ts';
import { formatSchedule } from './scheduleText.ts';
import { silenceUiMessages as messages } from './silenceUiMessages.ts';

/** Lists and describes acknowledgments, silences and "intentionally off" marks. */

/** What a silence applies to within its cluster, or the backup server that it applies to. */
export type SilenceCriteria = Partial<Pick<Silence, 'node' | 'vmid' | 'storage' | 'backupServer' | 'kind'>>;

/** An acknowledgment, a silence or a mark that the user can remove. */
export type SuppressionTarget =
  | { readonly type: 'local'; readonly alarm: Alarm }
  | { readonly type: 'acknowledgement'; readonly entry: ClusterEntry; readonly item: SharedAcknowledgement }
  | {
      readonly type: 'aggregator';
      readonly connection: ModelConnection;
      readonly item: Pick<SharedAcknowledgement, 'alarm' | 'atMs'>;
    }
  | { readonly type: 'dismissal'; readonly entry: ClusterEntry; readonly id: string }
  | { readonly type: 'silence'; readonly entry: ClusterEntry; readonly item: Silence }
  | { readonly type: 'backupServer'; readonly connection: ModelConnection; readonly item: Silence }
  | { readonly type: 'mark'; readonly entry: ClusterEntry; readonly item: IntentionallyOffMark };

/** A row of the list, as plain text. */
export interface SuppressionRow {
  readonly id: string;
  readonly label: string;
  readonly description: string;
  readonly detail: string;
  readonly target: SuppressionTarget;
}

/** Describes what a silence or a mark applies to: "prod: node pve3, kind nodeLost". */
export function scopeText(model: FleetModel, entry: ClusterEntry, criteria: SilenceCriteria): string {
  if (criteria.backupServer !== undefined) return criteriaText(criteria);
  const guest = criteria.vmid == null ? undefined : model.guest(model.guestId(entry.id, criteria.vmid));
  return messages.scope({
    cluster: clusterDisplayName(model, entry),
    criteria: criteriaText(criteria, guest),
  });
}

/** Describes what a mark applies to. */
export function markScopeText(
  model: FleetModel,
  entry: ClusterEntry,
  { type, name }: Pick<IntentionallyOffMark, 'type' | 'name'>,
): string {
  if (type === 'warning')
    return messages.warning({ cluster: clusterDisplayName(model, entry), text: plainText(name) });
  const intended = parseIntendedMark({ type, name });
  if (intended !== null) return scopeText(model, entry, intended);
  const mount = type === 'mount' ? parseMountMarkName(name) : null;
  return mount === null
    ? scopeText(model, entry, { [type]: name })
    : messages.mount({ scope: scopeText(model, entry, mount), mountPoint: nameText(mount.mountPoint) });
}

/** Describes the criteria of a silence without its cluster. */
export function criteriaText(
  { node, vmid, storage, backupServer, kind }: SilenceCriteria,
  guest?: NamedGuest,
): string {
  const parts = [
    ...(node == null ? [] : [messages.node({ name: nameText(node) })]),
    ...(vmid == null ? [] : [guestTitle(guest ?? { vmid })]),
    ...(storage == null ? [] : [messages.storage({ name: nameText(storage) })]),
    ...(backupServer === undefined ? [] : [messages.backupServer({ name: nameText(backupServer) })]),
    ...(kind == null ? [] : [kindName(kind)]),
  ];
  return parts.length === 0 ? messages.allAlarms() : parts.join(', ');
}

function kindName(kind: string): string {
  if (isAlarmKind(kind)) return alarmKind(kind).name;
  return Object.entries(backupServerKinds).find(([key]) => key === kind)?.[1].name ?? nameText(kind);
}

/** Lists the acknowledgments, silences and marks of one cluster, or of all clusters and connections. */
export function suppressionRows(
  model: FleetModel,
  clusterId: string | null,
  nowMs: number,
): SuppressionRow[] {
  const entries = model.clusters().filter(({ id }) => id === (clusterId ?? id));
  const local = (clusterId === null ? model.alarms.all() : model.alarms.forCluster(clusterId)).flatMap(
    (alarm): SuppressionRow[] => {
      const acknowledgement = model.alarms.acknowledgements.find(alarm, [], nowMs);
      if (acknowledgement === null) return [];
      const label = headlineWithCluster(model, alarm, staticHeadline(alarm));
      const description = messages.localAcknowledgementType();
      return [
        {
          id: `local ${alarm.id}`,
          label,
          description,
          detail: acknowledgementText(acknowledgement),
          target: { type: 'local', alarm },
        },
      ];
    },
  );
  const serverRows =
    clusterId === null ? model.connections.flatMap((item) => aggregatorRows(model, item, nowMs)) : [];
  return [...local, ...serverRows, ...entries.flatMap((entry) => clusterRows(model, entry, nowMs))];
}

/** Lists the acknowledgments and silences of a server that belong to no cluster. */
function aggregatorRows(model: FleetModel, connection: ModelConnection, nowMs: number): SuppressionRow[] {
  const { alarms = [], silences = [] } = connection.connection.store.alarmsOf(null) ?? {};
  const acknowledgements = alarms.flatMap(
    ({ id: alarm, summary, acknowledgement }): SuppressionRow | never[] =>
      acknowledgement === null || acknowledgement.silenceId !== undefined
        ? []
        : {
            id: `acknowledgement ${connection.id} ${alarm}`,
            label: messages.scope({ cluster: nameText(connection.name), criteria: plainText(summary, 100) }),
            description: messages.acknowledgementType(),
            detail: acknowledgementText(toLocalAcknowledgement(model, connection, acknowledgement)),
            target: { type: 'aggregator', connection, item: { alarm, atMs: acknowledgement.atMs } },
          },
  );
  const silenceRows = silences.map(
    (item): SuppressionRow => ({
      id: `silence ${connection.id} ${item.id}`,
      label: messages.scope({ cluster: nameText(connection.name), criteria: criteriaText(item) }),
      ...describeSilence(model, connection, item, nowMs),
      target: { type: 'backupServer', connection, item },
    }),
  );
  return [...acknowledgements, ...silenceRows];
}

function describeSilence(
  model: FleetModel,
  connection: ModelConnection,
  item: Silence,
  nowMs: number,
): Pick<SuppressionRow, 'description' | 'detail'> {
  const whole = item.repeat ? { ...item, expiresAtMs: item.repeat.untilMs } : item;
  return {
    description: silenceType(item, model.toLocalTime(connection.id, item.startsAtMs), nowMs),
    detail: acknowledgementText({ ...toLocalAcknowledgement(model, connection, whole), silenceId: item.id }),
  };
}

function toLocalAcknowledgement(
  model: FleetModel,
  { id }: ModelConnection,
  { by, atMs, comment, expiresAtMs }: Acknowledgement,
): Acknowledgement {
  return {
    by: actorName(by),
    atMs: model.toLocalTime(id, atMs),
    comment,
    expiresAtMs: expiresAtMs === null ? null : model.toLocalTime(id, expiresAtMs),
  };
}

function clusterRows(model: FleetModel, entry: ClusterEntry, nowMs: number): SuppressionRow[] {
  const { record, connection } = entry;
  const toLocal = (ms: number): number => model.toLocalTime(connection.id, ms);
  const acknowledgements = record.acknowledgements.map((item): SuppressionRow => {
    const alarm = model.alarms
      .raised(entry.id)
      .find((candidate) => baseAlarmId(toSharedAlarm(candidate).alarm) === baseAlarmId(item.alarm));
    const criteria = alarm === undefined ? plainText(item.alarm, 100) : staticHeadline(alarm);
    return {
      id: `acknowledgement ${connection.id} ${item.alarm}`,
      label: messages.scope({ cluster: clusterDisplayName(model, entry), criteria }),
      description: messages.acknowledgementType(),
      detail: acknowledgementText(toLocalAcknowledgement(model, connection, item)),
      target: { type: 'acknowledgement', entry, item },
    };
  });
  const silences = record.silences.map(
    (item): SuppressionRow => ({
      id: `silence ${entry.id} ${item.id}`,
      label: scopeText(model, entry, item),
      ...describeSilence(model, connection, item, nowMs),
      target: { type: 'silence', entry, item },
    }),
  );
  const marks = record.intentionallyOff.map(
    (item): SuppressionRow => ({
      id: `mark ${entry.id} ${item.type} ${item.name} ${item.atMs}`,
      label: markScopeText(model, entry, item),
      description: markTypeText(item),
      detail: markText(item, toLocal),
      target: { type: 'mark', entry, item },
    }),
  );
  return [...acknowledgements, ...dismissalRows(model, entry), ...silences, ...marks];
}

function markTypeText(mark: IntentionallyOffMark): string {
  const intended = parseIntendedMark(mark);
  if (intended !== null) return intendedMessages[intended.kind]();
  if (mark.type === 'mount') return messages.mountType();
  return mark.type === 'warning' ? messages.warningType() : messages.markType();
}

function dismissalRows(model: FleetModel, entry: ClusterEntry): SuppressionRow[] {
  const alarms = model.alarms.raised(entry.id);
  // An older server reports a dismissal only with its item.
  const dismissals =
    entry.record.dismissals ??
    alarms.flatMap(({ advisory }) => (advisory?.dismissed ? { id: advisory.id, ...advisory.dismissed } : []));
  return dismissals.map(({ id, by, untilMs }) => {
    const alarm = alarms.find(({ advisory }) => advisory?.id === id);
    const [kind = '', ...subject] = id.split(':');
    const criteria = alarm?.condition ?? [kindName(kind), ...subject.map(nameText)].join(', ');
    return {
      id: `dismissal ${entry.id} ${id}`,
      label: messages.scope({ cluster: clusterDisplayName(model, entry), criteria }),
      description: messages.dismissalType(),
      detail: alarmStatusMessages.dismissed({
        user: actorName(by),
        day: formatDay(model.toLocalTime(entry.connection.id, untilMs)),
      }),
      target: { type: 'dismissal', entry, id },
    };
  });
}

/** Whether an entry is the one that covers an alarm. */
export function coversAlarm({ target }: SuppressionRow, alarm: Alarm): boolean {
  if (target.type === 'local') return target.alarm.id === alarm.id;
  const connection = 'entry' in target ? target.entry.connection : target.connection;
  if (connection.id !== alarm.connectionId) return false;
  switch (target.type) {
    case 'acknowledgement':
    case 'aggregator':
      return baseAlarmId(target.item.alarm) === baseAlarmId(toSharedAlarm(alarm).alarm);
    case 'dismissal':
      return target.entry.id === alarm.clusterId && target.id === alarm.advisory?.id;
    case 'silence':
    case 'backupServer':
      return target.item.id === alarm.acknowledged?.silenceId;
    case 'mark':
      return false;
  }
}

function silenceType({ startsAtMs, atMs, repeat }: Silence, localStartMs: number, nowMs: number): string {
  const isUpcoming = startsAtMs > atMs && localStartMs > nowMs;
  const time = formatDayAndTime(localStartMs);
  if (repeat === undefined)
    return isUpcoming ? messages.scheduledSilenceType({ time }) : messages.silenceType();
  const schedule = plainText(formatSchedule(repeat));
  return isUpcoming
    ? messages.repeatingSilenceType({ schedule, time })
    : messages.activeRepeatingSilenceType({ schedule });
}

function markText(
  { by, atMs, comment, expiresAtMs }: IntentionallyOffMark,
  toLocal: (serverMs: number) => number,
): string {
  if (by === null || atMs === null) return messages.markedInConfiguration();
  const params = { user: actorName(by), time: formatDayAndTime(toLocal(atMs)) };
  const text =
    expiresAtMs === null
      ? messages.markedBy(params)
      : messages.markedByUntil({ ...params, until: formatDayAndTime(toLocal(expiresAtMs)) });
  return comment === null
    ? text
    : `${text} ${alarmStatusMessages.comment({ comment: plainText(comment, 300) })}`;
}
