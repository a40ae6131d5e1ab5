import type { HistoryEntry } from '../../contract/model/history.ts';
import type { FeedEvent } from './historyFeed.ts';
import { isReplicationSubject } from './replicationEvents.ts';

/** Groups related timeline events, such as all events of one node failure. */

/** The events of one node or guest, from when it leaves a stable state until it reaches one again. */
export interface EventGroup {
  /** Oldest first. A group can consist of a single event. */
  readonly events: readonly [FeedEvent, ...FeedEvent[]];
  /** The groups of the guests that went down with this node. */
  readonly guests: readonly EventGroup[];
  /** Proxmox's task for the creation that is the only event of this group. */
  readonly task?: FeedEvent;
}

/**
 * The maximum gap between two events of a group. Related changes are detected by separate polls, at different times.
 */
const maxGapMs = 90_000;

const transitionalStates: ReadonlySet<string | null> = new Set([
  'fence',
  'recovery',
  'migrate',
  'relocate',
  'request_start',
  'request_start_balance',
  'starting',
  'request_stop',
  'stopping',
  'queued',
  'nodeLost',
  'offline',
  'unseen',
]);
/** Tasks that change whether or where a guest runs. */
const stateChangingTask =
  /^(?:qm|vz)(?:start|stop|shutdown|reboot|reset|suspend|resume|pause|migrate)$|^qmigrate$|^ha/;

const creationTask = /^(?:qm|vz)(?:create|clone)$/;

/**
 * Groups events by node or guest.
 *
 * @param events oldest first
 * @param nestGuests whether to nest the guests that went down with a node under that node's group
 */
export function groupEvents(events: readonly FeedEvent[], nestGuests: boolean): EventGroup[] {
  const pendingGroups: PendingGroup[] = [];
  const latestGroups = new Map<string, PendingGroup>();
  for (const item of events) {
    const { event } = item;
    const subjectKey = groupKeyOf(event);
    const key = `${item.connectionId}.${event.cluster}.${subjectKey}`;
    let pendingGroup = subjectKey === null ? undefined : latestGroups.get(key);
    if (
      pendingGroup === undefined ||
      (pendingGroup.inTransition.size === 0 && event.atMs - pendingGroup.lastMs > maxGapMs)
    ) {
      pendingGroup = { subjectKey: key, events: [item], inTransition: new Set(), lastMs: 0 };
      pendingGroups.push(pendingGroup);
      if (subjectKey !== null) latestGroups.set(key, pendingGroup);
    } else pendingGroup.events.push(item);
    pendingGroup.lastMs = Math.max(pendingGroup.lastMs, event.endMs ?? event.atMs);
    if (transitionalStates.has(event.to) || (event.kind === 'task' && event.endMs === null))
      pendingGroup.inTransition.add(event.subject);
    else pendingGroup.inTransition.delete(event.subject);
  }
  const groups = pendingGroups.flatMap(({ events: groupedEvents }): EventGroup[] =>
    groupedEvents.some(({ event }) => isStateEvent(event))
      ? [{ events: groupedEvents, guests: [] }]
      : groupedEvents.map((item) => ({ events: [item], guests: [] })),
  );
  return nestCreationTasks(nestGuests ? nestGuestGroups(groups) : groups);
}

/** Moves the successful task of a creation under its entry in the journal, so that one creation has one row. */
function nestCreationTasks(groups: readonly EventGroup[]): EventGroup[] {
  const unmatched = new Set(
    groups
      .map(({ events: [item] }) => item)
      .filter(
        ({ event }) => event.kind === 'task' && event.to === 'OK' && creationTask.test(event.detail ?? ''),
      ),
  );
  const nested = new Set<FeedEvent>();
  const withTasks = groups.map((group) => {
    const [{ connectionId, event: action }] = group.events;
    if (action.kind !== 'action' || !action.detail?.startsWith('intent_create_')) return group;
    const candidates = [...unmatched].filter(
      ({ connectionId: source, event }) =>
        source === connectionId &&
        event.cluster === action.cluster &&
        event.user === action.user &&
        (event.actor ?? action.actor) === action.actor &&
        Math.abs(event.atMs - action.atMs) <= maxGapMs,
    );
    const task =
      candidates.find(({ event }) => event.vmid === action.vmid) ??
      // A clone's task names the template.
      candidates.find(({ event }) => event.detail?.endsWith('clone'));
    if (task === undefined) return group;
    unmatched.delete(task);
    nested.add(task);
    return { ...group, task };
  });
  return withTasks.filter(({ events: [item] }) => !nested.has(item));
}

interface PendingGroup {
  readonly subjectKey: string;
  readonly events: [FeedEvent, ...FeedEvent[]];
  /** Subjects that have not reached a stable state. */
  readonly inTransition: Set<string>;
  lastMs: number;
}

/** Returns the node or guest by which an event is grouped; `null` if it is never grouped. */
function groupKeyOf({ kind, subject, vmid, detail }: HistoryEntry): string | null {
  if (kind === 'action' || isReplicationSubject(subject)) return null;
  const node = /^(?:node|lrm):(.+)$/.exec(subject)?.[1];
  if (node !== undefined) return `node:${node}`;
  if (vmid === null) return null;
  return kind === 'guest' || kind === 'service' || (kind === 'task' && stateChangingTask.test(detail ?? ''))
    ? `guest:${vmid}`
    : null;
}

/** Whether an event reports the state of a node or guest, rather than a task or a request. */
export function isStateEvent({ kind, subject }: HistoryEntry): boolean {
  return kind !== 'action' && /^(?:node|guest|vm|ct):/.test(subject);
}

/** Moves the groups of guests that went down with a node under that node's group. */
function nestGuestGroups(groups: readonly EventGroup[]): EventGroup[] {
  const outages = new Map<string, { readonly group: EventGroup; readonly guests: EventGroup[] }[]>();
  for (const group of groups) {
    const failureEvent = group.events.find(
      ({ event }) => event.subject.startsWith('node:') && transitionalStates.has(event.to),
    );
    if (failureEvent === undefined) continue;
    const key = `${failureEvent.connectionId}.${failureEvent.event.cluster}.${failureEvent.event.node}`;
    outages.set(key, [...(outages.get(key) ?? []), { group, guests: [] }]);
  }
  const topLevelGroups = groups.filter((group) => {
    const failureEvent = group.events.find(
      ({ event }) => event.vmid !== null && nodeFailureStates.has(event.to),
    );
    if (failureEvent === undefined) return true;
    const { connectionId, event } = failureEvent;
    const outage = outages
      .get(`${connectionId}.${event.cluster}.${event.node}`)
      ?.findLast((candidate) => candidate.group.events[0].event.atMs <= event.atMs);
    outage?.guests.push(group);
    return outage === undefined;
  });
  const guestsOf = new Map([...outages.values()].flat().map(({ group, guests }) => [group, guests]));
  return topLevelGroups.map((group) => ({ ...group, guests: guestsOf.get(group) ?? [] }));
}

const nodeFailureStates: ReadonlySet<string | null> = new Set(['nodeLost', 'fence']);
