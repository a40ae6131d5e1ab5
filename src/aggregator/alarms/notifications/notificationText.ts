import { formatDuration, formatNameList } from '../../../base/format.ts';
import { plainText } from '../../../base/text.ts';
import { alarmGuestLabel } from '../../../contract/guestName.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { stableAfterMs } from '../../../domain/model/nodeDepartures.ts';
import { type IncidentEvent, type Notification, offlineTotals } from '../../store/records/incident.ts';
import { limitedIntervalMs } from './alarmRateLimit.ts';
import { isFlappingWarning, maxFlapMs, maxHostFlapMs } from './flapDetection.ts';
import { isDigest } from './messageBatcher.ts';
import { noticeEndText, reportsLostData } from './noticeKinds.ts';
import { notificationTextMessages as messages } from './notificationTextMessages.ts';

/** Formats notifications as plain text. Every line is sanitized, so names cannot inject line breaks. */

const maxGuestNames = 20;
const maxDigestLines = 30;
const maxTitleLength = 200;
const maxLineLength = 1_500;

/** A message in plain text. */
export interface NotificationText {
  /** One line. */
  readonly title: string;
  readonly body: string;
}

/** Formats a message. The result depends only on its events, so a retry has the same text. */
export function notificationText(notification: Notification): NotificationText {
  const { events, status } = notification;
  const [first, ...others] = events;
  const totals = formatTotals(notification);
  const headline = totals ?? formatHeadline(first);
  const firstLines = [...(totals === null ? [] : [formatHeadline(first)]), ...detailLines(first)];
  if (!isDigest(notification))
    return toText(withOtherClusters(headline, notification), [
      ...firstLines,
      // These come early, because some services cut the text.
      ...remainingLines(events.at(-1) ?? first),
      ...others.flatMap((event) => ['', formatHeadline(event), ...detailLines(event)]),
    ]);
  const endTitle = events.some(
    ({ isUnmonitored, harm, incident }) =>
      isUnmonitored || harm !== undefined || reportsLostData(incident.alarm),
  )
    ? messages.closedDigest
    : messages.resolvedDigest;
  const areAdvisories = first.incident.advisory !== undefined;
  const firingTitle = areAdvisories ? messages.advisoryDigest : messages.firingDigest;
  const title = status === 'firing' ? firingTitle : endTitle;
  const formatOmitted = areAdvisories ? messages.moreAdvisories : messages.moreAlarms;
  const omittedCount = events.length - maxDigestLines;
  return toText(title({ count: events.length, headline }), [
    ...(status === 'firing' ? [...firstLines, ''] : []),
    ...events.slice(0, maxDigestLines).map((event) => `- ${digestLine(event)}`),
    ...(omittedCount > 0 ? [formatOmitted({ count: omittedCount })] : []),
  ]);
}

/** Formats the affected guests of an alarm: "101 (web-1), 102 (db-1) and 3 more". */
export function guestList({ guests }: Pick<FleetAlarm, 'guests'>, maxNames = maxGuestNames): string {
  return formatNameList(guests.map(alarmGuestLabel), maxNames);
}

/**
 * Formats a time in the server's time zone, like the times in alarm explanations: "2026-03-01 04:57:10 UTC+01:00".
 */
export function formatTimestamp(epochMs: number): string {
  const offsetMinutes = -new Date(epochMs).getTimezoneOffset();
  const local = new Date(epochMs + offsetMinutes * 60_000).toISOString().slice(0, 19).replace('T', ' ');
  const offset = new Date(Math.abs(offsetMinutes) * 60_000).toISOString().slice(11, 16);
  return offsetMinutes === 0 ? `${local} UTC` : `${local} UTC${offsetMinutes > 0 ? '+' : '-'}${offset}`;
}

function toText(title: string, lines: readonly string[]): NotificationText {
  return {
    title: plainText(title, maxTitleLength),
    body: lines.map((line) => plainText(line, maxLineLength)).join('\n'),
  };
}

/** Names all clusters of an event in its headline, because a phone shows only that. */
function withOtherClusters(headline: string, { events }: Notification): string {
  const [, ...others] = new Set(events.flatMap(({ incident }) => incident.alarm.cluster ?? []));
  return others.length === 0
    ? headline
    : messages.otherClusters({ headline, clusters: formatNameList(others, 4) });
}

/** Returns a headline with the totals of a cluster if the message is mainly about several of its nodes. */
function formatTotals({ events, status }: Notification): string | null {
  const [first] = events;
  const { cluster, kind } = first.incident.alarm;
  const related = events.filter(({ incident }) => incident.alarm.cluster === cluster);
  const totals =
    related.findLast(({ offline }) => offline)?.offline ??
    offlineTotals(related.map(({ incident }) => incident.alarm));
  if (kind !== 'nodeLost' || totals === undefined || first.harm !== undefined) return null;
  const { nodes, guestCount } = totals;
  const params = { count: nodes.length, nodes: formatNameList(nodes, 4) };
  return formatHeadline(
    first,
    status === 'firing' && guestCount > 0
      ? messages.nodesOfflineWithGuests({ ...params, guestCount })
      : messages.nodesOffline(params),
  );
}

function formatHeadline(
  { change, isUnmonitored, isEvidenceOnly, harm, incident: { alarm } }: IncidentEvent,
  summary = harm ?? alarm.summary,
): string {
  const { cluster } = alarm;
  const severity = messages[alarm.severity]();
  const ended = reportsLostData(alarm) ? messages.closed() : messages.resolved();
  const closed = isUnmonitored ? messages.unmonitored() : ended;
  const label = {
    started: alarm.advisory === undefined ? severity : messages.advisory({ severity }),
    worsened: messages.worsened({ severity }),
    reminder: (isEvidenceOnly ? messages.evidence : messages.reminder)({ severity }),
    resolved: harm === undefined ? closed : messages.notPrevented(),
  }[change];
  return cluster === null
    ? messages.headline({ label, summary })
    : messages.clusterHeadline({ label, cluster, summary });
}

function digestLine(event: IncidentEvent): string {
  const { alarm } = event.incident;
  const shouldListGuests = event.change !== 'resolved' && alarm.guests.length > 0;
  return [
    `${formatHeadline(event)}.`,
    ...(shouldListGuests ? [messages.guests({ guests: guestList(alarm, 5) })] : remainingLines(event)),
  ].join(' ');
}

/** The evidence comes last, because some services cut the text. */
function detailLines(event: IncidentEvent): string[] {
  return [...(event.isEvidenceOnly ? [] : changeLines(event)), ...(event.evidence ?? [])];
}

const uncheckedNotes = {
  intended: messages.intendedNote,
  stopped: messages.guestStoppedNote,
  removed: messages.storageRemovedNote,
};

function changeLines({
  change,
  atMs,
  isUnmonitored,
  hasNoJob,
  hasLeftTarget,
  wasDismissed,
  uncheckedBecause,
  harm,
  restartedNodes,
  isRateLimited,
  incident,
}: IncidentEvent): string[] {
  const { alarm, startedAtMs } = incident;
  if (harm !== undefined) return [messages.harmNote({ alarm: alarm.summary })];
  if (wasDismissed) return [messages.dismissedNote()];
  if (uncheckedBecause !== undefined) return [uncheckedNotes[uncheckedBecause]()];
  if (hasLeftTarget) return [messages.leftTargetNote()];
  if (isUnmonitored) return [hasNoJob ? messages.noJobNote() : messages.unmonitoredNote()];
  if (change === 'resolved' && reportsLostData(alarm))
    return [alarm.kind === 'backupsPruned' ? messages.backupsNotRecovered() : messages.dataNotRecovered()];
  if (incident.isOnlyMentioned) return [messages.mentionEnded()];
  if (change === 'resolved')
    return [
      noticeEndText(alarm) ?? messages.ended({ duration: formatDuration(atMs - startedAtMs) }),
      ...(restartedNodes === undefined
        ? []
        : [
            (alarm.kind === 'nodeLost' ? messages.nodeRestarted : messages.nodesRestarted)({
              nodes: formatNameList(restartedNodes, 5),
            }),
          ]),
    ];
  return [
    change === 'reminder' ? messages.reminderNote() : '',
    incident.hasStopped ? messages.stoppedNote() : '',
    alarm.explanation,
    isRateLimited ? messages.rateLimited({ minutes: limitedIntervalMs / 60_000 }) : '',
    incident.isFlapping
      ? messages.hostFlapping({ stableMinutes: stableAfterMs / 60_000, minutes: maxHostFlapMs / 60_000 })
      : '',
    isFlappingWarning(alarm) ? messages.flapsOmitted({ seconds: maxFlapMs / 1_000 }) : '',
    alarm.guests.length === 0 ? '' : messages.guests({ guests: guestList(alarm) }),
    alarm.nextStep === '' ? '' : messages.nextStep({ nextStep: alarm.nextStep }),
    messages.since({ time: formatTimestamp(startedAtMs) }),
  ].filter((line) => line !== '');
}

/** Lists the alarms that are still active, so that the end of one alarm is not mistaken for an all-clear. */
function remainingLines({ remaining }: IncidentEvent): string[] {
  return [true, false].flatMap((isAnnounced) => {
    const summaries = remaining
      .filter((alarm) => alarm.isAnnounced === isAnnounced)
      .map(({ summary }) => summary);
    const format = isAnnounced ? messages.stillActive : messages.stillRecovering;
    return summaries.length === 0 ? [] : [format({ alarms: summaries.join('; ') })];
  });
}
