import { dayText } from '../../base/clockText.ts';
import { plainText } from '../../base/text.ts';
import type { FleetEvent, FleetEventKind } from '../../contract/model/fleetEvent.ts';
import type { PageAction, TableRow } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import { isProblemTone, notReportedState, stateView } from '../../domain/states/states.ts';
import { taskState, taskWord } from '../guest/guestTasks.ts';
import { laneState } from './laneStates.ts';
import { momentText } from './timeText.ts';

/** Kinds in the order in which they are offered. */
export const kindWords: Readonly<Record<FleetEventKind, string>> = {
  quorum: 'Quorum',
  master: 'Master',
  arming: 'HA armed',
  node: 'Nodes',
  fencing: 'Fencing',
  service: 'HA resources',
  guest: 'Guests',
  rule: 'Rules',
  task: 'Tasks',
  reading: 'Connection',
};

export interface RowContext {
  /** An event's id with its server, so that two servers cannot collide. */
  readonly id: string;
  readonly clusterName: string;
  readonly nowMs: number;
  /** Name of a guest, for events that carry none. */
  readonly nameOf: (vmid: number) => string | null;
  readonly open: PageAction | null;
  /** Console id of the record that the row's menu is for; `null` when it is not known any more. */
  readonly about: string | null;
  /** What that menu leaves out and what is off in it. */
  readonly unfit: string;
  /** A guest that ran went off, and no task of Proxmox asked for it. */
  readonly isUnasked: boolean;
  /** Row that this one unfolds from. */
  readonly partOf: string | null;
}

/** What an event is about: "105 db-01", "node pve3", "quorum". */
export function subjectText(
  event: Pick<FleetEvent, 'subject' | 'kind' | 'vmid' | 'name' | 'node'>,
  nameOf: RowContext['nameOf'],
): string {
  const { subject, kind, vmid } = event;
  if (kind === 'task' || kind === 'guest' || kind === 'service') {
    if (vmid === null) return plainText(kind === 'task' ? (event.node ?? 'cluster') : subject, 80);
    const name = event.name ?? nameOf(vmid);
    return plainText(name === null || name === '' ? String(vmid) : `${vmid} ${name}`, 80);
  }
  return plainText(singleSubjects[subject] ?? subject.replace(/^lrm:/, 'node:').replace(':', ' '), 80);
}

const singleSubjects: Readonly<Record<string, string>> = {
  quorum: 'quorum',
  quorumDevice: 'quorum device',
  master: 'HA manager',
  arming: 'HA stack',
  reading: 'connection',
};

/** The state after an event, for a task how it went. */
export function stateAfter(event: FleetEvent): StateView {
  if (event.kind === 'task') {
    const state = taskState({
      type: event.detail ?? '',
      status: event.to,
      startS: event.atMs / 1000,
      endS: event.endMs === null ? null : event.endMs / 1000,
    });
    return { ...state, label: `${taskWord(event.detail ?? 'task')}: ${state.label}`, sinceMs: null };
  }
  if (event.kind === 'reading' && event.from === null)
    return stateView('recording starts', 'calm', 'eye', 'From here on events are recorded.');
  if (event.to === null) return notReportedState('What it became was not reported.');
  return laneState({ ...event, state: event.to });
}

/** The state before an event; `null` for what is new, and for tasks. */
export function stateBefore(event: FleetEvent): StateView | null {
  if (event.from === null || event.kind === 'task') return null;
  return laneState({ ...event, state: event.from, node: event.fromNode });
}

/** "online → lost", "new: started on pve1". */
export function changeText(event: FleetEvent): string {
  const after = stateAfter(event);
  const before = stateBefore(event);
  if (event.kind === 'task' || event.kind === 'reading') return after.label;
  if (before === null) return `new: ${after.label}`;
  return before.label === after.label ? after.label : `${before.label} → ${after.label}`;
}

const sharpMs = 60_000;

function detailText(event: FleetEvent, nowMs: number): string {
  const parts = [
    event.kind === 'task' || event.detail === 'began' ? null : event.detail,
    event.kind === 'task' && event.node !== null ? `on ${event.node}` : null,
    event.user === null ? null : `by ${event.user}`,
    event.endMs === null ? null : `until ${momentText(event.endMs, nowMs)}`,
    event.kind !== 'reading' && event.afterMs !== null && event.atMs - event.afterMs > sharpMs
      ? `not before ${momentText(event.afterMs, nowMs)}`
      : null,
  ];
  return plainText(parts.filter((part) => part !== null && part !== '').join(' · '), 200);
}

/** An event as a row of the page's table; its times are on the console's clock already. */
export function eventRow(event: FleetEvent, context: RowContext): TableRow {
  const state = stateAfter(event);
  return tellingRow(event, context, {
    state: context.isUnasked ? unasked(state) : state,
    change: changeText(event),
    details: detailText(event, context.nowMs),
  });
}

/** The same state of a guest as something to look into. */
function unasked(state: StateView): StateView {
  return { ...state, tone: 'warn', explanation: 'It was running, and no Proxmox task stopped it.' };
}

/** A row that stands at the time of an event and is about the same; the words are its own. */
export function tellingRow(
  event: FleetEvent,
  { id, about, unfit, open, partOf, nameOf, nowMs, clusterName }: RowContext,
  {
    state,
    change,
    details,
  }: { readonly state: StateView; readonly change: string; readonly details: string },
): TableRow {
  const what = subjectText(event, nameOf);
  const kind = event.kind === 'unknown' ? 'Other' : kindWords[event.kind];
  return {
    id,
    about,
    unfit,
    ...(partOf === null ? {} : { partOf }),
    tone: state.tone,
    groups: { day: dayText(event.atMs), kind, subject: what, cluster: clusterName },
    cells: {
      time: { text: momentText(event.atMs, nowMs), sort: event.atMs },
      what: { text: what },
      change: { text: change, icon: state.icon, tone: state.tone, hint: state.explanation },
      kind: { text: kind },
      cluster: { text: clusterName },
      details: { text: details },
    },
    ...(open === null ? {} : { open }),
    problem: isProblemTone(state.tone),
    haystack: [what, change, kind, clusterName, details].join(' ').toLowerCase(),
  };
}
