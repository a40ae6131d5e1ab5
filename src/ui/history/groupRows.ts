import { formatDuration } from '../../base/format.ts';
import type { HistoryEntry } from '../../contract/model/history.ts';
import type { TableRow } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { whoText } from './changeText.ts';
import { type EventGroup, isStateEvent } from './eventGroups.ts';
import { eventRow, type RowContext, stateAfter, stateBefore, summaryRow } from './eventRows.ts';
import type { FeedEvent } from './historyFeed.ts';
import { historyPageMessages } from './historyPageMessages.ts';
import { formatTimestamp } from './timeText.ts';

/** Formats groups of timeline events as expandable table rows. */

/** Returns the context for the row of an event, given the IDs of the row and its parent. */
export type RowContextFactory = (item: FeedEvent, id: string, parentId: string | null) => RowContext;

/** Returns a summary row for a group, followed by its child rows. A single event needs no summary. */
export function groupRows(
  group: EventGroup,
  contextOf: RowContextFactory,
  parentId: string | null = null,
): TableRow[] {
  const [first, ...others] = group.events;
  const id = `event:${first.connectionId}.${first.event.id}`;
  const stepRow = (item: FeedEvent): TableRow =>
    eventRow(item.event, contextOf(item, `step:${item.connectionId}.${item.event.id}`, id));
  if (others.length === 0 && group.guests.length === 0)
    return [
      eventRow(first.event, contextOf(first, id, parentId)),
      ...(group.task ? [stepRow(group.task)] : []),
    ];
  const context = contextOf(first, id, parentId);
  const summary = summaryOf(group, (item) => contextOf(item, id, parentId).isUnexpected, context.nowMs);
  return [
    summaryRow(summary.subjectEvent, context, summary),
    ...group.events.map(stepRow),
    ...group.guests.flatMap((guest) => groupRows(guest, contextOf, id)),
  ];
}

interface Summary {
  /** The event that provides the row's subject, with the time of the group's first event or of the recovery. */
  readonly subjectEvent: HistoryEntry;
  readonly state: StateView;
  readonly change: string;
  readonly details: string;
  readonly who: string;
}

const downStates: ReadonlySet<string | null> = new Set([
  'nodeLost',
  'stopped',
  'io-error',
  'fence',
  'offline',
  'unseen',
]);
const upStates: ReadonlySet<string | null> = new Set(['running', 'started', 'online', 'maintenance']);
/** States that are never intentional. */
const errorStates: ReadonlySet<string | null> = new Set(['error', 'io-error', 'internal-error']);
/** States in which HA has not finished recovery, or has failed. */
const unresolvedStates: ReadonlySet<string | null> = new Set(['fence', 'recovery', 'error']);

function summaryOf(
  { events, guests }: EventGroup,
  isUnexpected: (item: FeedEvent) => boolean,
  nowMs: number,
): Summary {
  const [{ event: first }] = events;
  const states = events.filter(({ event }) => isStateEvent(event));
  const powerEvents = states.filter(({ event }) => event.kind === 'guest');
  // Prefer the guest's power state. If HA has not finished recovering the guest, the HA state is used as the end
  // state.
  const primaryEvents = powerEvents.length > 0 ? powerEvents : states;
  const start = (primaryEvents[0] ?? events[0]).event;
  const last = (primaryEvents.at(-1) ?? events[0]).event;
  const ha = states.findLast(({ event }) => event.kind === 'service')?.event;
  const end = ha !== undefined && unresolvedStates.has(ha.to) ? ha : last;
  const before = stateBefore(start);
  const downEvent = states.find(({ event }) => downStates.has(event.to));
  const upMs = upStates.has(end.to) ? end.atMs : null;
  const isUnplanned =
    states.some(({ event }) => errorStates.has(event.to)) ||
    (downEvent !== undefined &&
      (first.vmid === null
        ? !isPlanned(events)
        : states.some((item) => isNodeFailure(item.event) || isUnexpected(item))));
  const after = stateAfter(end);
  const state = isUnplanned && !isProblemTone(after.tone) ? asPastOutage(after) : after;
  const change =
    before === null
      ? after.label
      : before.label === after.label
        ? historyPageMessages.repeatedState({ state: after.label })
        : `${before.label} → ${after.label}`;
  const formatOutage =
    first.vmid === null ? historyPageMessages.afterOffline : historyPageMessages.afterDowntime;
  const hasRecovered = downEvent !== undefined && upMs !== null && upMs > downEvent.event.atMs;
  const changeWithOutage = hasRecovered
    ? formatOutage({ change, duration: formatDuration(upMs - downEvent.event.atMs) })
    : change;
  return {
    subjectEvent: { ...start, atMs: hasRecovered ? upMs : first.atMs },
    state,
    change: withGuestCounts(changeWithOutage, guests),
    details: hasRecovered
      ? historyPageMessages.downSince({ time: formatTimestamp(downEvent.event.atMs, nowMs) })
      : '',
    // HA runs the tasks of a recovery as root@pam, but no person caused them.
    who: states.some(({ event }) => isNodeFailure(event))
      ? ''
      : [...new Set(events.flatMap(({ event }) => (event.kind === 'task' ? whoText(event) : [])))].join(', '),
  };
}

/** Keeps an outage marked as a warning even though it has ended. */
function asPastOutage(state: StateView): StateView {
  return { ...state, tone: 'warn', explanation: historyPageMessages.pastOutage() };
}

/** Whether a guest went down with its node. Older servers report this only for HA guests. */
function isNodeFailure({ to }: HistoryEntry): boolean {
  return to === 'nodeLost' || to === 'fence';
}

/** Whether a node announced a reboot or shutdown. */
function isPlanned(events: EventGroup['events']): boolean {
  return events.some(({ event }) => event.to === 'restarting' || event.to === 'shuttingDown');
}

/** Appends how many of a node's guests are down or running again. */
function withGuestCounts(change: string, guests: readonly EventGroup[]): string {
  if (guests.length === 0) return change;
  const downGroups = guests.filter(({ events }) => {
    const last = events.findLast(({ event }) => isStateEvent(event))?.event;
    return last === undefined || !upStates.has(last.to);
  });
  if (downGroups.length === guests.length)
    return historyPageMessages.guestsDown({ change, count: downGroups.length });
  return downGroups.length === 0
    ? historyPageMessages.guestsRecovered({ change, count: guests.length })
    : historyPageMessages.someGuestsDown({ change, count: downGroups.length, total: guests.length });
}
