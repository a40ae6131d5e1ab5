import { backupJobPrefix, pollingEventName, requestedStatePrefix } from '../../contract/model/fleetEvent.ts';
import { explainsStop, type StoppingTask } from '../../contract/model/guests/unexpectedStop.ts';
import type { HistoryEntry } from '../../contract/model/history.ts';
import { historyKinds } from '../../contract/model/history.ts';
import type { ListBlock } from '../../contract/pages/page.ts';
import type { Column, PageAction, TableModel } from '../../contract/pages/pageElements.ts';
import { allClusters, clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { toFleetId } from '../../domain/model/fleetIds.ts';
import { singleNodeOf } from '../../domain/summary/fleetShape.ts';
import { missingPrivilegeFor } from '../../ha/checks/missingPrivileges.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { isChange } from './changeText.ts';
import { groupEvents } from './eventGroups.ts';
import type { RowContext } from './eventRows.ts';
import { groupRows } from './groupRows.ts';
import type { FeedEvent, FeedSnapshot } from './historyFeed.ts';
import { type HistoryFilter, includesAllStates, matchesEntry, selectedClusters } from './historyFilter.ts';
import { historyPageMessages } from './historyPageMessages.ts';

/** Builds the event table of the timeline page. */

const columns: readonly Column[] = [
  { id: 'time', title: historyPageMessages.timeColumn(), priority: 1 },
  { id: 'who', title: historyPageMessages.whoColumn(), priority: 2 },
  { id: 'what', title: historyPageMessages.subjectColumn(), priority: 1 },
  { id: 'change', title: historyPageMessages.eventColumn(), priority: 1 },
  { id: 'result', title: historyPageMessages.resultColumn(), priority: 2 },
  { id: 'details', title: historyPageMessages.detailsColumn(), priority: 3 },
];
const rollingPrefix = 'rolling-update/';

const clusterColumn: Column = { id: 'cluster', title: commonMessages.cluster(), priority: 2 };

/** The inputs from which the timeline page is built. */
export interface HistoryInput {
  readonly model: FleetModel;
  readonly filter: HistoryFilter;
  readonly snapshot: FeedSnapshot;
  readonly nowMs: number;
  /** The people that the page has listed under earlier filters. */
  readonly knownPeople?: Iterable<string>;
  /** The list of unfinished runs, if there are any. */
  readonly runs?: ListBlock | null;
}

/** Returns the loaded events that match the filter, grouped as in the table. */
function visibleGroups({ model, filter, snapshot }: HistoryInput): ReturnType<typeof groupEvents> {
  const keys = new Set(selectedClusters(model, filter).map(clusterKeyOf));
  const visibleEvents = snapshot.events.filter(
    ({ connectionId, event }) =>
      (keys.has(`${connectionId}.${event.cluster}`) ||
        (event.cluster === '' && filter.cluster === allClusters)) &&
      matchesEntry(filter, event) &&
      // Kinds from a newer server have no checkbox, so they are shown only while all kinds are selected.
      (event.kind === 'unknown' ? areAllKindsSelected(filter) : filter.kinds.includes(event.kind)),
  );
  return groupEvents(visibleEvents, filter.guest === null);
}

function clusterKeyOf({ connection, record }: ClusterEntry): string {
  return `${connection.id}.${record.key}`;
}

function areAllKindsSelected({ kinds }: HistoryFilter): boolean {
  return kinds.length === historyKinds.length;
}

/** Returns the number of top-level rows. A group of related events counts as one. */
export function eventRowCount(input: HistoryInput): number {
  return visibleGroups(input).length;
}

/** Returns the table of the loaded events that match the filter. */
export function eventTable(input: HistoryInput): TableModel {
  const { model, filter, snapshot, nowMs } = input;
  const entries = selectedClusters(model, filter);
  const isSingleCluster = filter.cluster !== allClusters || singleNodeOf(model) !== undefined;
  const byKey = new Map(entries.map((entry) => [clusterKeyOf(entry), entry]));
  const wasRequested = createRequestedStopCheck(snapshot.events, nowMs);
  /** Whether a guest stopped without a task. False if the token cannot see all tasks, because one may be hidden. */
  const isUnexpected = (item: FeedEvent, entry: ClusterEntry | undefined): boolean =>
    item.event.kind === 'guest' &&
    item.event.to === 'stopped' &&
    // A guest that is being created has no status yet.
    item.event.from !== null &&
    item.event.from !== 'unknown' &&
    (entry === undefined || missingPrivilegeFor(entry.record, 'tasks') === null) &&
    !wasRequested(item);
  const formerName = createFormerNameLookup(snapshot.events);
  const menuTagsCache = new Map<string, string>();
  /** Cached, because many events refer to the same record. */
  const menuTagsOf = (recordId: string): string => {
    const tags = menuTagsCache.get(recordId) ?? menuTags(model, recordId);
    menuTagsCache.set(recordId, tags);
    return tags;
  };
  const contextOf = (item: FeedEvent, id: string, parentId: string | null): RowContext => {
    const { connectionId, event } = item;
    const entry = byKey.get(`${connectionId}.${event.cluster}`);
    const recordId = entry === undefined ? null : recordIdForEvent(model, entry, event);
    return {
      id,
      parentId,
      clusterName: entry === undefined ? event.cluster : clusterDisplayName(model, entry),
      nowMs,
      guestOf: (vmid) => {
        const name = formerName(item);
        const guest = entry && model.guest(model.guestId(entry.id, vmid));
        return name == null || name === guest?.name ? guest : { vmid, name };
      },
      open: entry === undefined ? null : openActionOf(model, entry, item),
      openLog: entry && logActionOf(model, entry, event),
      recordId,
      menuTags: recordId === null ? '' : menuTagsOf(recordId),
      isUnexpected: isUnexpected(item, entry),
    };
  };
  const rows = visibleGroups(input).flatMap((group) => groupRows(group, contextOf));
  const noEvents = noEventsText(input);
  const hasFailed = entries.some(({ connection }) => snapshot.errors.has(connection.id));
  const loadedText = hasFailed ? historyPageMessages.eventsNotLoaded() : noEvents;
  const emptyText = entries.length === 0 ? historyPageMessages.noCluster() : loadedText;
  return {
    id: 'events',
    title: historyPageMessages.eventsTitle(),
    columns: isSingleCluster ? columns : [...columns.slice(0, 1), clusterColumn, ...columns.slice(1)],
    rows,
    emptyText: snapshot.isLoading ? commonMessages.checking() : emptyText,
    notice: snapshot.hasMore ? historyPageMessages.olderNotLoaded() : null,
    sortedBy: 'time',
    groupings: [
      { key: 'day', label: historyPageMessages.groupByDay() },
      { key: 'subject', label: historyPageMessages.groupBySubject() },
      { key: 'who', label: historyPageMessages.groupByPerson() },
      { key: 'kind', label: historyPageMessages.groupByType() },
      ...(isSingleCluster ? [] : [{ key: 'cluster', label: historyPageMessages.groupByCluster() }]),
    ],
  };
}

function noEventsText({ filter, snapshot }: HistoryInput): string {
  if (!areAllKindsSelected(filter)) return historyPageMessages.noEventsOfType();
  if (filter.isFailedOnly)
    return snapshot.gaps.length > 0 || snapshot.hasMore
      ? historyPageMessages.noFailuresIncomplete()
      : historyPageMessages.noFailures();
  return includesAllStates(filter) ? historyPageMessages.noEvents() : historyPageMessages.noMatches();
}

/** Returns a lookup for the names of guests that were destroyed after an event. Their VMIDs may have been reused. */
function createFormerNameLookup(events: readonly FeedEvent[]): (item: FeedEvent) => string | null {
  const keyOf = ({ connectionId, event }: FeedEvent): string =>
    `${connectionId}.${event.cluster}/${event.vmid}`;
  const guestEvents = new Map<string, FeedEvent['event'][]>();
  for (const item of events.toSorted((a, b) => a.event.atMs - b.event.atMs)) {
    if (item.event.kind !== 'guest') continue;
    const existing = guestEvents.get(keyOf(item));
    if (existing === undefined) guestEvents.set(keyOf(item), [item.event]);
    else existing.push(item.event);
  }
  return (item) => {
    const history = guestEvents.get(keyOf(item)) ?? [];
    const end = history.findIndex(({ to, atMs }) => to === 'removed' && atMs >= item.event.atMs);
    // A removal that was detected after a server restart has no name.
    return end === -1 ? null : (history[end]?.name ?? history[end - 1]?.name ?? null);
  };
}

function logActionOf(
  model: FleetModel,
  entry: ClusterEntry,
  { node, atMs }: HistoryEntry,
): PageAction | undefined {
  const id = model.nodeId(entry.id, node ?? '');
  return model.node(id) && { kind: 'nodeLog', id, atMs: atMs - model.clockOffsetMs(entry.connection.id) };
}

function openActionOf(
  model: FleetModel,
  entry: ClusterEntry,
  { connectionId, event }: FeedEvent,
): PageAction | null {
  if (event.kind === 'action' && event.subject.startsWith(rollingPrefix))
    return {
      kind: 'input',
      name: 'rollingUpdate',
      value: `${connectionId}/${event.subject.slice(rollingPrefix.length)}`,
    };
  if (event.runUuid !== undefined)
    return { kind: 'input', name: 'run', value: `${connectionId}/${event.runUuid}` };
  if (event.kind === 'task')
    return { kind: 'taskLog', id: entry.id, upid: event.subject.slice('task:'.length) };
  if (event.vmid !== null) {
    const id = model.guestId(entry.id, event.vmid);
    return model.guest(id) === undefined ? null : { kind: 'open', id };
  }
  return event.kind === pollingEventName || event.kind === 'action'
    ? null
    : { kind: 'open', id: entry.id, tab: 'ha' };
}

/**
 * Returns the ID of the record that commands on an event's row act on: its resource, guest, node, rule or group, or
 * else the cluster. Returns `null` if that record no longer exists.
 */
function recordIdForEvent(
  model: FleetModel,
  entry: ClusterEntry,
  { kind, subject, vmid, node }: Pick<HistoryEntry, 'kind' | 'subject' | 'vmid' | 'node'>,
): string | null {
  const existingId = (recordId: string): string | null => {
    const id = toFleetId(entry.connection.id, recordId);
    return model.record(id) === undefined ? null : id;
  };
  const qualifyName = (name: string): string => `${entry.record.key}/${name}`;
  if (kind === 'service') return existingId(`ha:${qualifyName(subject.replace(requestedStatePrefix, ''))}`);
  if (vmid !== null) return existingId(`guest:${qualifyName(String(vmid))}`);
  if (kind === 'rule' && !subject.startsWith(backupJobPrefix))
    return existingId(subject.replace(':', `:${entry.record.key}/`));
  if ((kind === 'node' || kind === 'fencing' || isChange({ kind })) && node !== null)
    return existingId(`node:${qualifyName(node)}`);
  return entry.id;
}

/** Returns a predicate that checks whether a task among the given events requested a guest's stop. */
function createRequestedStopCheck(events: readonly FeedEvent[], nowMs: number): (stop: FeedEvent) => boolean {
  const tasks = new Map<string, StoppingTask[]>();
  const keyOf = ({ connectionId, event }: FeedEvent, vmid: number | null): string =>
    `${connectionId}.${event.cluster}.${vmid}`;
  for (const item of events) {
    if (item.event.kind !== 'task') continue;
    const key = keyOf(item, item.event.vmid);
    const list = tasks.get(key) ?? [];
    tasks.set(key, list);
    list.push(toTask(item.event));
  }
  return (stop) => {
    const { vmid, node, atMs, afterMs } = stop.event;
    if (vmid === null) return true;
    const guestTasks = tasks.get(keyOf(stop, vmid)) ?? [];
    const nodeTasks = tasks.get(keyOf(stop, null)) ?? [];
    return [...guestTasks, ...nodeTasks].some((task) =>
      explainsStop(task, { vmid, node, atMs, afterMs }, nowMs),
    );
  };
}

function toTask({ detail, vmid, node, atMs, endMs }: HistoryEntry): StoppingTask {
  return { type: detail, vmid, node, startMs: atMs, endMs };
}
