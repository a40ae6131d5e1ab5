import { createHash } from 'node:crypto';
import { plainText } from '../../../../../base/text.ts';
import type { FleetAlarm } from '../../../../../contract/model/alarms/fleetAlarm.ts';
import { type IncidentEvent, incidentKey } from '../../../../store/records/incident.ts';
import { deliveryMessages as messages } from '../../deliveryMessages.ts';
import { isSingleEvent } from '../../noticeKinds.ts';
import { alarmLink } from '../../notificationLink.ts';
import { testKind } from '../../notificationRules.ts';
import { guestList } from '../../notificationText.ts';
import { notificationTextMessages } from '../../notificationTextMessages.ts';
import { DeliveryError } from '../channel.ts';
import { breakLinks, truncate } from '../chatText.ts';
import { withApiPath } from '../httpReceiver.ts';
import type { JsonFormat } from '../jsonChannel.ts';

const maxSummaryLength = 1_024;

/** PagerDuty's Events API v2. Each alarm is one alert, and each request carries one event. */
export const pagerDutyFormat: JsonFormat = {
  url: ({ url }) => withApiPath(url, '/v2/enqueue'),
  sendsToken: true,
  bodies: ({ events, publicUrl }, { token }) =>
    events
      .flatMap((event) => toActions(event, alarmLink(publicUrl, event.incident.alarm)))
      .map((action) => ({ routing_key: token, ...action })),
  explain: ({ status, body }, error) =>
    status === 400 && /routing.key/i.test(body)
      ? new DeliveryError('rejected', messages.pagerDutyKey())
      : error,
};

function toActions(
  { change, incident: { alarm }, replaces }: IncidentEvent,
  href: string | undefined,
): object[] {
  if (change === 'resolved') return [resolve(alarm)];
  if (alarm.kind === testKind) return [trigger(alarm, href), resolve(alarm)];
  // A rolling update that ended cleanly is no reason to page.
  if (isSingleEvent(alarm) && alarm.severity === 'info') return [];
  // Another trigger only adds a log entry to an open alert, so a new severity needs a new alert.
  return replaces === null || replaces.severity === alarm.severity
    ? [trigger(alarm, href)]
    : [trigger(alarm, href), resolve(replaces)];
}

function trigger(alarm: FleetAlarm, href: string | undefined): object {
  const { cluster, summary } = alarm;
  const toText = (text: string): string =>
    truncate(breakLinks(plainText(text, maxSummaryLength)), maxSummaryLength);
  return {
    event_action: 'trigger',
    dedup_key: dedupKey(alarm),
    links: href && [{ href, text: notificationTextMessages.openLink() }],
    payload: {
      summary: toText(cluster === null ? summary : `${cluster}: ${summary}`),
      source: cluster ?? 'proxbox-aggregator',
      severity: alarm.severity,
      timestamp: new Date(alarm.sinceMs).toISOString(),
      component: plainText(alarm.subject, 255),
      class: alarm.kind,
      custom_details: {
        description: toText(alarm.explanation),
        next_step: toText(alarm.nextStep),
        guests: toText(guestList(alarm)),
      },
    },
  };
}

function resolve(alarm: FleetAlarm): object {
  return { event_action: 'resolve', dedup_key: dedupKey(alarm) };
}

/** Depends only on the alarm, so that a repeat by another aggregator opens no second alert. */
function dedupKey(alarm: FleetAlarm): string {
  return `proxbox-${createHash('sha256').update(incidentKey(alarm)).digest('hex')}-${alarm.severity}`;
}
