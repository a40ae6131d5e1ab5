import { formatDuration, plural } from '../../base/format.ts';
import type { FleetEvent } from '../../contract/model/fleetEvent.ts';
import type { TableRow } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { eventRow, type RowContext, stateAfter, stateBefore, tellingRow } from './eventRows.ts';
import { isState, type Story } from './stories.ts';
import type { FeedEvent } from './timelineFeed.ts';

/** What a row needs beside its event, for one with this id that unfolds from another or from none. */
export type ContextOf = (fed: FeedEvent, id: string, partOf: string | null) => RowContext;

/** A story as one row that tells how it went, and the rows that it unfolds. */
export function storyRows(story: Story, contextOf: ContextOf, partOf: string | null = null): TableRow[] {
  const [first, ...others] = story.events;
  const id = `event:${first.connectionId}.${first.event.id}`;
  if (others.length === 0 && story.guests.length === 0)
    return [eventRow(first.event, contextOf(first, id, partOf))];
  const reported = summaryOf(story, (fed) => contextOf(fed, id, partOf).isUnasked);
  return [
    tellingRow(reported.about, contextOf(first, id, partOf), reported),
    ...story.events.map((fed) =>
      eventRow(fed.event, contextOf(fed, `step:${fed.connectionId}.${fed.event.id}`, id)),
    ),
    ...story.guests.flatMap((guest) => storyRows(guest, contextOf, id)),
  ];
}

interface Summary {
  /** Event whose subject the row names, at the time of the first. */
  readonly about: FleetEvent;
  readonly state: StateView;
  readonly change: string;
  readonly details: string;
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
/** What nobody asks for. */
const brokenStates: ReadonlySet<string | null> = new Set(['error', 'io-error', 'internal-error']);
/** What HA has not finished, or given up. */
const openStates: ReadonlySet<string | null> = new Set(['fence', 'recovery', 'error']);

function summaryOf({ events, guests }: Story, isUnasked: (fed: FeedEvent) => boolean): Summary {
  const [{ event: first }] = events;
  const states = events.filter(({ event }) => isState(event));
  const run = states.filter(({ event }) => event.kind === 'guest');
  // Whether a guest runs says its own state, unless HA is not done with it.
  const lead = run.length > 0 ? run : states;
  const start = (lead[0] ?? events[0]).event;
  const last = (lead.at(-1) ?? events[0]).event;
  const ha = states.findLast(({ event }) => event.kind === 'service')?.event;
  const end = ha !== undefined && openStates.has(ha.to) ? ha : last;
  const before = stateBefore(start);
  const down = states.find(({ event }) => downStates.has(event.to));
  const upMs = upStates.has(end.to) ? end.atMs : null;
  const isBad =
    states.some(({ event }) => brokenStates.has(event.to)) ||
    (down !== undefined &&
      (first.vmid === null ? !isPlanned(events) : states.some((fed) => isLoss(fed.event) || isUnasked(fed))));
  const after = stateAfter(end);
  const state = isBad && !isProblemTone(after.tone) ? passedTrouble(after) : after;
  const change =
    before === null
      ? after.label
      : before.label === after.label
        ? `${after.label} again`
        : `${before.label} → ${after.label}`;
  const lasted =
    down === undefined || upMs === null || upMs <= down.event.atMs
      ? ''
      : `, ${first.vmid === null ? 'lost' : 'down'} ${formatDuration(upMs - down.event.atMs)}`;
  return {
    about: { ...start, atMs: first.atMs },
    state,
    change: `${change}${lasted}${guestsText(guests)}`,
    details: [...new Set(events.flatMap(({ event }) => event.user ?? []))]
      .map((user) => `by ${user}`)
      .join(' · '),
  };
}

/** A good end does not undo what happened. */
function passedTrouble(state: StateView): StateView {
  return { ...state, tone: 'warn', explanation: 'It was down for a while, and nobody asked for that.' };
}

/** Whether a guest was lost with its node; older servers report so only of those in HA. */
function isLoss({ to }: FleetEvent): boolean {
  return to === 'nodeLost' || to === 'fence';
}

/** Whether a node said before that it restarts or shuts down. */
function isPlanned(events: Story['events']): boolean {
  return events.some(({ event }) => event.to === 'restarting' || event.to === 'shuttingDown');
}

/** " · 5 guests down", " · 1 of 5 guests still down". */
function guestsText(guests: readonly Story[]): string {
  if (guests.length === 0) return '';
  const down = guests.filter(({ events }) => {
    const last = events.findLast(({ event }) => isState(event))?.event;
    return last === undefined || !upStates.has(last.to);
  });
  if (down.length === guests.length) return ` · ${plural(down.length, 'guest')} down`;
  return down.length === 0
    ? ` · ${plural(guests.length, 'guest')} ${guests.length === 1 ? 'runs' : 'run'} again`
    : ` · ${down.length} of ${plural(guests.length, 'guest')} still down`;
}
