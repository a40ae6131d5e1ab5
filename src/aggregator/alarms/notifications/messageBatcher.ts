import { alarmSeverities } from '../../../contract/model/alarms/alarmSeverity.ts';
import { alarmKinds } from '../../../domain/alarms/alarmKinds.ts';
import {
  type IncidentEvent,
  type Notification,
  notificationStatus,
  type OutboxEntry,
} from '../../store/records/incident.ts';
import { isPartOfOutage } from './outages.ts';

/** Decides which events of an outbox form the next message, so that a burst of alarms is sent as one digest. */

/** The number of messages per status that can be sent without delay within {@link windowMs}. */
const burstSize = 3;
const windowMs = 10_000;
/**
 * The pause between individual messages once the burst is used up. It is short enough for an outage to be reported
 * within a second.
 */
const pauseMs = 700;
const maxEventsPerMessage = 200;

/** Only events of the same lane share a message or count toward a burst, so advisories never delay an alarm. */
type Lane = `${'alarm' | 'advisory'} ${Notification['status']}`;

interface SentMessage {
  readonly lane: Lane;
  readonly atMs: number;
  readonly isDigest: boolean;
}

/** The entries of the next message, or how long to collect more. */
export type Batch = { readonly entries: readonly OutboxEntry[] } | { readonly waitMs: number };

/** Forms the messages of one channel. Times are monotonic. */
export class MessageBatcher {
  #recent: readonly SentMessage[] = [];

  /** Returns the next message for an outbox that is not empty. */
  next(outbox: readonly OutboxEntry[], nowMs: number): Batch {
    this.#recent = this.#recent.filter(({ atMs }) => nowMs - atMs < windowMs);
    const events = outbox.map(({ event }) => event);
    const lanes = new Set(
      [...events.filter((event) => !isAdvisory(event)), ...events.filter(isAdvisory)].map(laneOf),
    );
    let waitMs = windowMs;
    for (const lane of lanes) {
      const ready = readyEntries(outbox, lane);
      const groups = new Set(ready.map(({ event }) => groupKeyOf(event)));
      const [firstGroup] = groups;
      if (firstGroup === undefined) continue;
      const recent = this.#recent.filter((message) => message.lane === lane);
      const last = recent.length < burstSize ? undefined : recent.at(-1);
      const remainingMs = last === undefined ? 0 : last.atMs + (last.isDigest ? windowMs : pauseMs) - nowMs;
      if (remainingMs > 0) {
        waitMs = Math.min(waitMs, remainingMs);
        continue;
      }
      const isDigest = groups.size > Math.max(1, burstSize - recent.length);
      this.#recent = [...this.#recent, { lane, atMs: nowMs, isDigest }];
      const entries = isDigest ? ready : ready.filter(({ event }) => groupKeyOf(event) === firstGroup);
      return { entries: entries.slice(0, maxEventsPerMessage) };
    }
    return { waitMs };
  }
}

function isAdvisory({ incident }: IncidentEvent): boolean {
  return incident.advisory !== undefined;
}

function laneOf(event: IncidentEvent): Lane {
  return `${isAdvisory(event) ? 'advisory' : 'alarm'} ${notificationStatus(event)}`;
}

/** Returns each alarm's oldest entry if it is in the given lane, most severe first. */
function readyEntries(outbox: readonly OutboxEntry[], lane: Lane): OutboxEntry[] {
  const first = new Map<string, OutboxEntry>();
  for (const entry of outbox)
    if (!first.has(entry.event.incident.key)) first.set(entry.event.incident.key, entry);
  return [...first.values()]
    .filter(({ event }) => laneOf(event) === lane)
    .sort((a, b) => compareEvents(a.event, b.event));
}

/** Returns the grouping key of an event. Events with the same key are always sent in one message. */
function groupKeyOf({ incident: { key, alarm, isOnlyMentioned, group, advisory } }: IncidentEvent): string {
  if (advisory !== undefined) return 'advisories';
  return isPartOfOutage(alarm) || isOnlyMentioned ? `outage ${alarm.cluster}` : (group ?? key);
}

/** Whether a message covers several unrelated incidents. */
export function isDigest({ events }: Notification): boolean {
  return isAdvisory(events[0]) ? events.length > 1 : new Set(events.map(groupKeyOf)).size > 1;
}

function compareEvents(
  { incident: { alarm: a } }: IncidentEvent,
  { incident: { alarm: b } }: IncidentEvent,
): number {
  return (
    alarmSeverities.indexOf(a.severity) - alarmSeverities.indexOf(b.severity) ||
    kindRank(a.kind) - kindRank(b.kind)
  );
}

function kindRank(kind: string): number {
  const index = (alarmKinds as readonly string[]).indexOf(kind);
  return index === -1 ? alarmKinds.length : index;
}

/** Returns the message whose outbox entries already have a message ID, or `null` if there is none. */
export function assignedMessage(
  outbox: readonly OutboxEntry[],
): { readonly notification: Notification; readonly entries: readonly OutboxEntry[] } | null {
  const id = outbox.find(({ messageId }) => messageId !== null)?.messageId ?? null;
  const entries = id === null ? [] : outbox.filter(({ messageId }) => messageId === id);
  const [first, ...others] = entries.map(({ event }) => event).sort(compareEvents);
  if (id === null || first === undefined) return null;
  return { notification: { id, status: notificationStatus(first), events: [first, ...others] }, entries };
}
