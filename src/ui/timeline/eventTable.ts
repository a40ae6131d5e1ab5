import { fleetEventKinds } from '../../contract/model/fleetEvent.ts';
import type { Column, PageAction, TableModel } from '../../contract/panels.ts';
import { clusterDisplayName, everyCluster } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { missingRightFor } from '../../ha/checks/hiddenParts.ts';
import { menuWords } from '../operations/unfitVerbs.ts';
import { askedStops } from './askedStops.ts';
import { recordOfEvent } from './eventRecord.ts';
import type { RowContext } from './eventRows.ts';
import { toStories } from './stories.ts';
import { storyRows } from './storyRows.ts';
import { chosenClusters, type TimelineChoice } from './timelineChoice.ts';
import type { FeedEvent, FeedPicture } from './timelineFeed.ts';

const columns: readonly Column[] = [
  { id: 'time', title: 'Time', priority: 1 },
  { id: 'what', title: 'Subject', priority: 1 },
  { id: 'change', title: 'What happened', priority: 1 },
  { id: 'details', title: 'Details', priority: 3 },
  { id: 'kind', title: 'Kind', priority: 3 },
];
const clusterColumn: Column = { id: 'cluster', title: 'Cluster', priority: 2 };

/** What a timeline is made of. */
export interface TimelineFacts {
  readonly model: FleetModel;
  readonly choice: TimelineChoice;
  readonly picture: FeedPicture;
  readonly nowMs: number;
}

/** The events that were read, of the kinds that are shown. */
export function eventTable({ model, choice, picture, nowMs }: TimelineFacts): TableModel {
  const entries = chosenClusters(model, choice);
  const isAlone = choice.cluster !== everyCluster;
  const byKey = new Map(
    entries.map((entry) => [`${entry.connection.id}.${entry.record.key}`, entry] as const),
  );
  const isEveryKind = choice.kinds.length === fleetEventKinds.length;
  const shown = picture.events.filter(
    ({ connectionId, event }) =>
      byKey.has(`${connectionId}.${event.cluster}`) &&
      // A kind of a newer server has no box to tick, so it is shown while every box is.
      (event.kind === 'unknown' ? isEveryKind : choice.kinds.includes(event.kind)),
  );
  const hasAsker = askedStops(picture.events, nowMs);
  /** A task that the token may not see may have asked as well. */
  const isUnasked = (fed: FeedEvent, entry: ClusterEntry | undefined): boolean =>
    fed.event.kind === 'guest' &&
    fed.event.to === 'stopped' &&
    fed.event.from !== null &&
    (entry === undefined || missingRightFor(entry.record, 'tasks') === null) &&
    !hasAsker(fed);
  const formerName = formerNames(picture.events);
  const menus = new Map<string, string>();
  /** Many events are about one record. */
  const unfitOf = (about: string): string => {
    const words = menus.get(about) ?? menuWords(model, about);
    menus.set(about, words);
    return words;
  };
  const contextOf = (fed: FeedEvent, id: string, partOf: string | null): RowContext => {
    const { connectionId, event } = fed;
    const entry = byKey.get(`${connectionId}.${event.cluster}`);
    const about = entry === undefined ? null : recordOfEvent(model, entry, event);
    return {
      id,
      partOf,
      clusterName: entry === undefined ? event.cluster : clusterDisplayName(model, entry),
      nowMs,
      nameOf: (vmid) =>
        formerName(fed) ??
        (entry === undefined ? null : (model.guest(model.guestId(entry.id, vmid))?.name ?? null)),
      open: entry === undefined ? null : openActionOf(model, entry, fed),
      about,
      unfit: about === null ? '' : unfitOf(about),
      isUnasked: isUnasked(fed, entry),
    };
  };
  const rows = toStories(shown, choice.guest === null).flatMap((story) => storyRows(story, contextOf));
  const none =
    entries.length === 0 ? 'Nothing was read: no such cluster is connected.' : 'No events in this period.';
  return {
    id: 'events',
    title: 'Events',
    columns: isAlone ? columns : [...columns.slice(0, 1), clusterColumn, ...columns.slice(1)],
    rows,
    empty: picture.isReading ? 'Reading events…' : none,
    notice: picture.hasMore ? 'Older events of this period have not been loaded yet.' : null,
    sortedBy: 'time',
    groupings: [
      { key: 'day', label: 'day' },
      { key: 'subject', label: 'subject' },
      { key: 'kind', label: 'kind' },
      ...(isAlone ? [] : [{ key: 'cluster', label: 'cluster' }]),
    ],
  };
}

/** Name of the guest of an event where that was destroyed since: its VMID is free, or another guest's. */
function formerNames(events: readonly FeedEvent[]): (fed: FeedEvent) => string | null {
  const keyOf = ({ connectionId, event }: FeedEvent): string =>
    `${connectionId}.${event.cluster}/${event.vmid}`;
  const lives = new Map<string, FeedEvent['event'][]>();
  for (const fed of events.toSorted((a, b) => a.event.atMs - b.event.atMs)) {
    if (fed.event.kind !== 'guest') continue;
    const known = lives.get(keyOf(fed));
    if (known === undefined) lives.set(keyOf(fed), [fed.event]);
    else known.push(fed.event);
  }
  return (fed) => {
    const own = lives.get(keyOf(fed)) ?? [];
    const end = own.findIndex(({ to, atMs }) => to === 'removed' && atMs >= fed.event.atMs);
    // An end that was seen after a restart of the server has no name.
    return end === -1 ? null : (own[end]?.name ?? own[end - 1]?.name ?? null);
  };
}

function openActionOf(model: FleetModel, entry: ClusterEntry, { event }: FeedEvent): PageAction | null {
  if (event.kind === 'task')
    return { kind: 'taskLog', id: entry.id, upid: event.subject.slice('task:'.length) };
  if (event.vmid !== null) {
    const id = model.guestId(entry.id, event.vmid);
    return model.guest(id) === undefined ? null : { kind: 'open', id };
  }
  return event.kind === 'reading' ? null : { kind: 'open', id: entry.id };
}
