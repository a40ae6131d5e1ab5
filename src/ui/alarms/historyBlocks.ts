import { formatDuration } from '../../base/format.ts';
import { matchesWords } from '../../base/matchesWords.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { alarmGuestLabel } from '../../contract/guestName.ts';
import type { Line, LineFact, ListRow, PageBlock } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { type Alarm, severityOf } from '../../domain/alarms/alarm.ts';
import { alarmTone, needsAttention } from '../../domain/alarms/alarmProminence.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import { namesOf } from '../../domain/alarms/guestNames.ts';
import { reportedAlarmId } from '../../domain/alarms/reportedAlarms.ts';
import { clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import { type FleetModel, type ModelConnection, toFleetId } from '../../domain/fleet/fleetModel.ts';
import { cephState } from '../../domain/states/cephStates.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { buttons, pageButton, text } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { alarmColumns, alarmFacts, fitToFleet, recordLink, severitySpan } from './alarmCells.ts';
import type { AlarmFilter } from './alarmFilter.ts';
import { alarmViewMessages as messages } from './alarmViewMessages.ts';
import { evidenceFacts, reportButton } from './evidenceFacts.ts';
import type { ExpandedRows } from './expandedRows.ts';
import type { PastAlarm, ServerHistory } from './readAlarmHistory.ts';

/** Builds the History tab of the Alarms page. */

/** An alarm of the history, with its times on the local clock. */
interface HistoryEntry extends PastAlarm {
  readonly connection: ModelConnection;
  readonly report: ActionButton;
  /** The name of its cluster or server. */
  readonly source: string;
  /** The current version of an alarm that is still active. The history stores it at its peak severity. */
  readonly active: Alarm | undefined;
}

/**
 * Builds the History tab, newest alarm first.
 *
 * @param histories `null` while they are loading.
 */
export function historyBlocks(
  model: FleetModel,
  histories: readonly ServerHistory[] | null,
  filter: AlarmFilter,
  expanded: ExpandedRows,
): PageBlock[] {
  if (histories === null) return [{ id: 'empty', ...text(commonMessages.checking()) }];
  if (histories.length === 0) return [{ id: 'empty', ...text(messages.noServer()) }];
  const active = new Map(model.alarms.all().map((alarm) => [alarm.id, alarm]));
  const loaded = histories.flatMap((history) => entriesOf(model, history, active));
  const entries = loaded
    .filter((entry) => matches(model, entry, filter))
    .sort((a, b) => b.sinceMs - a.sinceMs);
  const blocks = histories.flatMap(noticeBlocks);
  if (entries.length > 0)
    blocks.push(
      fitToFleet(model, {
        id: 'history',
        kind: 'list',
        caption: messages.historyTab(),
        isDense: true,
        hasPreviews: true,
        columns: [
          ...Object.values({ ...alarmColumns, summary: { ...alarmColumns.summary, isWrapped: true } }),
          { title: commonMessages.state() },
          { title: messages.started(), isTitleRequired: true },
          { title: messages.duration(), align: 'end', priority: 2 },
        ],
        rows: entries.map((entry) => historyRow(model, entry, expanded)),
      }),
    );
  else if (loaded.length > 0 || histories.every(({ reply }) => 'alarms' in reply)) {
    const isFiltered = loaded.length > 0 || filter.severity !== null;
    blocks.push({ id: 'empty', ...text(isFiltered ? messages.noMatch() : messages.noHistory()) });
  }
  if (histories.some(({ reply }) => 'alarms' in reply && reply.next !== null))
    blocks.push(
      { id: 'truncated', ...text([{ muted: messages.historyTruncated() }]) },
      { id: 'more', ...buttons(pageButton('more', messages.showMore())) },
    );
  return blocks;
}

function entriesOf(
  model: FleetModel,
  { connection, reply }: ServerHistory,
  active: ReadonlyMap<string, Alarm>,
): HistoryEntry[] {
  if (!('alarms' in reply)) return [];
  const toLocal = (ms: number): number => model.toLocalTime(connection.id, ms);
  return reply.alarms.map((alarm) => ({
    ...alarm,
    connection,
    report: reportButton(connection.id, alarm.id, alarm.sinceMs),
    source:
      alarm.cluster === null
        ? nameText(connection.name)
        : clusterNameByKey(model, connection.id, alarm.cluster),
    active: alarm.endedMs === null ? active.get(reportedAlarmId(connection.id, alarm)) : undefined,
    // The server's start time identifies the occurrence even if the clock offset changes.
    id: `${connection.id} ${alarm.id} ${alarm.sinceMs}`,
    sinceMs: toLocal(alarm.sinceMs),
    endedMs: alarm.endedMs === null ? null : toLocal(alarm.endedMs),
  }));
}

/** Whether an entry passes the filters that are applied on the client: node, storage, guest and text. */
function matches(model: FleetModel, entry: HistoryEntry, { scope, text: searchText }: AlarmFilter): boolean {
  const { source, subject, summary, explanation, kind, guests, active } = entry;
  const name = (model.node(scope) ?? model.storage(scope))?.name;
  const vmid = model.guest(scope)?.vmid;
  return (
    (name === undefined || subject.split(' ').includes(name)) &&
    (vmid === undefined || guests.some((guest) => guest.vmid === vmid)) &&
    matchesWords(searchText, () => [
      source,
      subject,
      summary,
      active === undefined ? '' : staticHeadline(active),
      explanation,
      kind,
      ...guests.map((guest) => `${guest.vmid} ${guest.name}`),
    ])
  );
}

function historyRow(model: FleetModel, entry: HistoryEntry, expanded: ExpandedRows): ListRow {
  const { id, connection, cluster, source, severity, subject, sinceMs, endedMs, active } = entry;
  const clusterId = cluster === null ? null : toFleetId(connection.id, `cluster:${cluster}`);
  const summary = plainText(active === undefined ? entry.summary : staticHeadline(active));
  const { state, note } = outcomeOf(model, entry, clusterId);
  return {
    id,
    ...(active !== undefined && needsAttention(active) ? { tone: alarmTone(active) } : {}),
    expander: expanded.expander(id, summary, () => [
      { kind: 'facts', facts: historyFacts(model, entry, clusterId) },
      ...(entry.evidence === undefined ? [] : [buttons(entry.report)]),
    ]),
    cells: [
      [severitySpan(active === undefined ? severity : severityOf(active))],
      [recordLink(model, clusterId, source)],
      [recordLink(model, clusterId === null ? null : model.nodeId(clusterId, subject), nameText(subject))],
      note === null ? summary : [summary, { note }],
      state,
      [{ atMs: sinceMs }],
      endedMs === null ? [{ sinceMs }] : formatDuration(endedMs - sinceMs),
    ],
  };
}

/** Returns the state of an alarm, and a note that says what to do if it has not ended. */
function outcomeOf(
  model: FleetModel,
  { kind, endedMs, active }: HistoryEntry,
  clusterId: string | null,
): { readonly state: Line; readonly note: string | null } {
  if (endedMs !== null) return { state: [{ muted: messages.ended() }], note: null };
  if (active !== undefined) {
    const step = needsAttention(active) ? active.nextStep : '';
    return {
      state: [{ strong: messages.stateActive() }],
      note: step === '' ? null : messages.nextStepLine({ step }),
    };
  }
  // While a node is offline, the node's alarm replaces the alarm about degraded Ceph.
  const id = clusterId ?? '';
  const ceph = kind === 'cephDegraded' && model.staleReason(id) === null ? model.cluster(id)?.ceph : null;
  const offline = model.offlineNodes(id);
  const state = ceph == null || offline.length === 0 ? null : cephState(ceph, offline);
  return state !== null && isProblemTone(state.tone)
    ? { state: messages.partOfNodeOutage(), note: joinSentences(messages.cephUnresolved(), state.nextStep) }
    : { state: messages.unresolved(), note: messages.unresolvedHint() };
}

function historyFacts(model: FleetModel, entry: HistoryEntry, clusterId: string | null): LineFact[] {
  const guests = entry.guests.map(({ vmid, name, label }) => {
    const id = model.guestId(clusterId ?? '', vmid);
    const guest = model.guest(id);
    // The VMID may have been reused since.
    return guest !== undefined && namesOf(guest).name === name
      ? { id, label: namesOf(guest).label }
      : { id: '', label: alarmGuestLabel({ vmid, name, label }) };
  });
  const { summary, explanation, endedMs, active } = entry;
  const current = active === undefined ? summary : staticHeadline(active);
  const openEndedText = active === undefined ? messages.unresolvedHint() : messages.stateActiveHint();
  return [
    { label: messages.summary(), line: plainText(current) },
    ...(current === summary ? [] : [{ label: messages.peakSummary(), line: plainText(summary) }]),
    ...alarmFacts(model, active ?? { explanation, nextStep: '', guests }),
    ...evidenceFacts(model, clusterId, active?.evidence ?? entry.evidence),
    { label: messages.ended(), line: endedMs === null ? openEndedText : [{ atMs: endedMs }] },
  ];
}

function noticeBlocks({ connection, reply }: ServerHistory): PageBlock[] {
  const id = `notice ${connection.id}`;
  const name = nameText(connection.name);
  if ('alarms' in reply)
    return reply.persistence === 'memory'
      ? [{ id, ...text([{ muted: messages.historyInMemory({ connection: name }) }]) }]
      : [];
  const { summary } = explainFleetError(reply, { connectionName: connection.name });
  const notice =
    reply.code === 'unsupported'
      ? messages.historyUnsupported({ connection: name })
      : messages.historyFailed({ connection: name, error: summary });
  return [
    { id, ...text([{ icon: 'warning', tone: 'warn', label: commonMessages.toneWarning() }, ' ', notice]) },
  ];
}
