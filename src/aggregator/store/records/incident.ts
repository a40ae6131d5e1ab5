import * as z from 'zod';
import { alarmSeverities } from '../../../contract/model/alarms/alarmSeverity.ts';
import { type FleetAlarm, fleetAlarmSchema } from '../../../contract/model/alarms/fleetAlarm.ts';
import { baseAlarmId } from '../../../contract/model/alarms/suppressionScope.ts';

/** Schemas of the incidents and unsent events that a notification channel keeps in the store. */

/** An alarm that a channel has announced and not yet resolved. */
export const incidentSchema = z.object({
  /** See {@link incidentKey}. */
  key: z.string(),
  /** Distinguishes this incident from earlier ones with the same key. */
  id: z.string(),
  /** The alarm as it was last announced. */
  alarm: fleetAlarmSchema,
  startedAtMs: z.number(),
  /** The incident has worsened if its alarm exceeds this severity or affects additional guests. */
  baseline: z.object({ severity: z.enum(alarmSeverities), vmids: z.array(z.number()) }),
  wasAcknowledged: z.boolean(),
  /** Set if the alarm had no message of its own, but another message listed it as still active. */
  isOnlyMentioned: z.boolean().optional(),
  /** When its last message was queued. Versions before 0.8.0 did not record it. */
  announcedAtMs: z.number().optional(),
  /** When the receiver last confirmed a message about it. */
  sentAtMs: z.number().optional(),
  /** Set until the receiver has confirmed its last message. */
  isUnconfirmed: z.boolean().optional(),
  /** Incidents with the same group are one event, and their simultaneous changes are one message. */
  group: z.string().optional(),
  /** Set if its host keeps failing, so that it stays open until the host is stable. */
  isFlapping: z.boolean().optional(),
  /** Set if its last message was about a node that had left its cluster, but still ran. */
  wasIsolated: z.boolean().optional(),
  /** Set if a guest has stopped while the alarm said that it must not. */
  hasStopped: z.boolean().optional(),
  /** What the channel knows about an advisory. The record outlasts the advisory, which may return. */
  advisory: z
    .object({
      /** The subjects and severities that were sent, each with the time since which it is absent. */
      facts: z.array(z.object({ name: z.string(), absentSinceMs: z.number().nullable() })),
      /** Set once the end was sent to a receiver that tracks incidents. */
      isClosed: z.boolean().optional(),
      /** Set if it has returned after such an end. */
      isRecurring: z.boolean().optional(),
    })
    .optional(),
});
export type Incident = z.infer<typeof incidentSchema>;

/** Whether the receiver was sent the start of an incident, and not its end. */
export function isOpenAtReceiver({ isOnlyMentioned, advisory }: Incident): boolean {
  return !isOnlyMentioned && !advisory?.isClosed;
}

/** A change of an incident that must be sent. */
export const incidentEventSchema = z.object({
  /** `reminder`: the acknowledgement has expired or was removed, and the alarm is still active. */
  change: z.enum(['started', 'worsened', 'reminder', 'resolved']),
  atMs: z.number(),
  incident: incidentSchema,
  /** The alarm of the previous message about this incident, if the event replaces it. */
  replaces: fleetAlarmSchema.nullable(),
  /** For the end of an outage: the serious alarms that remain in its cluster. */
  remaining: z.array(z.object({ summary: z.string(), isAnnounced: z.boolean() })),
  /** For the end of an outage: the nodes that are known to have restarted without a shutdown. */
  restartedNodes: z.array(z.string()).optional(),
  /** Set if the incident is closed because its subject is no longer checked. The problem may persist. */
  isUnmonitored: z.boolean().optional(),
  /** Set if the reason is that a guest has left its backup job. Otherwise the channel no longer covers the cluster. */
  hasNoJob: z.boolean().optional(),
  /** Set instead of `hasNoJob` if the guest has left only the job or the storage that had the problem. */
  hasLeftTarget: z.boolean().optional(),
  /** Set instead of either if a lost guest was marked as not needed. */
  wasDismissed: z.boolean().optional(),
  /** Set instead of those if the advisory was marked as intended, its guest was stopped, or its storage was removed. */
  uncheckedBecause: z.enum(['intended', 'stopped', 'removed']).optional(),
  /** For an alarm that has ended without a repair: the summary of the harm that has happened. */
  harm: z.string().optional(),
  /** The lines of the alarm's evidence, if the channel has opted in. */
  evidence: z.array(z.string()).optional(),
  /** Set for a `reminder` that only brings the evidence, which was read after the alarm was sent. */
  isEvidenceOnly: z.boolean().optional(),
  /** Set if further messages about the alarm will be delayed. */
  isRateLimited: z.boolean().optional(),
  /** The totals of the cluster, if the alarm is about one of several offline nodes. */
  offline: z.object({ nodes: z.array(z.string()), guestCount: z.number() }).optional(),
});
export type IncidentEvent = z.infer<typeof incidentEventSchema>;

/** An event that the receiver has not confirmed yet. */
export const outboxEntrySchema = z.object({
  /** The position in the channel's outbox. */
  seq: z.number(),
  event: incidentEventSchema,
  /** Assigned and stored before the first attempt, so that every retry has the same ID and content. */
  messageId: z.string().nullable(),
});
export type OutboxEntry = z.infer<typeof outboxEntrySchema>;

/** An outage as one aggregator has seen it. */
export const observedOutageSchema = z.object({
  alarm: fleetAlarmSchema,
  /** When the first and the last data that showed it were read, in epoch milliseconds. */
  firstReadMs: z.number(),
  lastReadMs: z.number(),
  hasEnded: z.boolean(),
});
export type ObservedOutage = z.infer<typeof observedOutageSchema>;

/** The last time at which a sender had an outage open or suppressed it. `null` stands for all clusters or nodes. */
export const handledOutageSchema = z.object({
  cluster: z.string().nullable(),
  node: z.string().nullable(),
  untilMs: z.number(),
});
export type HandledOutage = z.infer<typeof handledOutageSchema>;

/** Why a receiver is not getting its messages. */
export const channelFailureSchema = z.object({ sinceMs: z.number(), reason: z.string() });
export type ChannelFailure = z.infer<typeof channelFailureSchema>;

/** One message. All of its events have the same status, and the most severe is first. */
export interface Notification {
  readonly id: string;
  readonly status: 'firing' | 'resolved';
  readonly events: readonly [IncidentEvent, ...IncidentEvent[]];
  /** The base of its links. The channel adds it. */
  readonly publicUrl?: string;
}

/** Returns the status of a message about an event. */
export function notificationStatus({ change }: IncidentEvent): Notification['status'] {
  return change === 'resolved' ? 'resolved' : 'firing';
}

/** Returns what determines the priority or color of a message. */
export function notificationLevel({ status, events }: Notification): FleetAlarm['severity'] | 'resolved' {
  if (events.some(({ harm }) => harm !== undefined)) return 'warning';
  if (events.some(({ isUnmonitored }) => isUnmonitored)) return 'info';
  return status === 'resolved' ? status : events[0].incident.alarm.severity;
}

/** Identifies an alarm across severities. */
export function incidentKey({ id }: Pick<FleetAlarm, 'id'>): string {
  return baseAlarmId(id);
}

/** Returns the totals of the alarms about offline nodes, or `undefined` if there are fewer than two. */
export function offlineTotals(alarms: readonly FleetAlarm[]): IncidentEvent['offline'] {
  const lost = alarms.filter(({ kind }) => kind === 'nodeLost');
  const vmids = new Set(lost.flatMap(({ guests }) => guests.map(({ vmid }) => vmid)));
  return lost.length < 2 ? undefined : { nodes: lost.map(({ subject }) => subject), guestCount: vmids.size };
}
