import type { Clock } from '../../../../base/clock.ts';
import { capitalize, plainText } from '../../../../base/text.ts';
import type { FleetAlarm } from '../../../../contract/model/alarms/fleetAlarm.ts';
import { type Incident, type IncidentEvent, incidentKey } from '../../../store/records/incident.ts';
import { isSingleEvent } from '../noticeKinds.ts';
import { alarmLink } from '../notificationLink.ts';
import { testKind } from '../notificationRules.ts';
import { guestList } from '../notificationText.ts';
import type { Channel } from './channel.ts';
import type { HttpReceiver } from './httpReceiver.ts';

/** The notification channel for Prometheus Alertmanager. */

export const alertsPath = '/api/v2/alerts';
/** How long an alert stays active unless it is resent. It is long enough that alerts survive an aggregator restart. */
const alertLifetimeMs = 3_600_000;
/** How long a resolved alert keeps being resent, and how long a test alert or a single event lasts. */
const shortLifetimeMs = 300_000;

interface Alert {
  /** The identity of the alert. */
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly generatorURL: string | undefined;
  readonly startsAt: string;
  readonly endsAt: string;
}

/** Creates a channel that keeps one alert per incident active in Alertmanager, which does its own grouping. */
export function createAlertmanagerChannel(receiver: HttpReceiver, clock: Clock, publicUrl?: string): Channel {
  /** The recently ended alerts by their labels. */
  const resolvedAlerts = new Map<string, { readonly alert: Alert; readonly atMs: number }>();
  const post = (alerts: readonly Alert[]): Promise<void> =>
    receiver.request({
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(alerts),
    });
  const activeAlert = ({ alarm, startedAtMs }: Incident): Alert => {
    const lifetimeMs = alarm.kind === testKind || isSingleEvent(alarm) ? shortLifetimeMs : alertLifetimeMs;
    const alert = toAlert(alarm, startedAtMs, clock.now() + lifetimeMs, publicUrl);
    resolvedAlerts.delete(alertKey(alert));
    return alert;
  };
  const resolvedAlert = (alarm: FleetAlarm, { incident, atMs }: IncidentEvent): Alert => {
    const alert = toAlert(alarm, incident.startedAtMs, atMs, publicUrl);
    resolvedAlerts.set(alertKey(alert), { alert, atMs: clock.monotonicMs() });
    return alert;
  };
  const toAlerts = (event: IncidentEvent): Alert[] => {
    if (event.change === 'resolved') return [resolvedAlert(event.incident.alarm, event)];
    // Alertmanager identifies alerts by their labels, so the previous alert must be ended if the labels change.
    const previous = event.replaces === null ? [] : [resolvedAlert(event.replaces, event)];
    const current = activeAlert(event.incident);
    return [...previous.filter((alert) => alertKey(alert) !== alertKey(current)), current];
  };
  return {
    send: ({ events }) => post(events.flatMap(toAlerts)),
    prepareResend(incidents, isFailing) {
      for (const [identity, { atMs }] of resolvedAlerts)
        if (clock.monotonicMs() - atMs > shortLifetimeMs) resolvedAlerts.delete(identity);
      if (incidents.length + resolvedAlerts.size === 0 && !isFailing) return null;
      return () =>
        post([...incidents.map(activeAlert), ...[...resolvedAlerts.values()].map(({ alert }) => alert)]);
    },
    dispose: () => receiver.dispose(),
  };
}

function alertKey({ labels }: Alert): string {
  return JSON.stringify(labels);
}

function toAlert(alarm: FleetAlarm, startsAtMs: number, endsAtMs: number, publicUrl?: string): Alert {
  const { kind, cluster } = alarm;
  return {
    labels: {
      alertname: `Proxbox${capitalize(kind)}`,
      alarm: plainText(incidentKey(alarm)),
      kind,
      severity: alarm.severity,
      ...(cluster === null ? {} : { cluster }),
      subject: plainText(alarm.subject),
    },
    annotations: {
      summary: plainText(alarm.summary),
      description: plainText(alarm.explanation, 4_000),
      next_step: plainText(alarm.nextStep, 1_000),
      guests: guestList(alarm, 100),
    },
    generatorURL: alarmLink(publicUrl, alarm),
    // Alertmanager rejects an alert that ends before it starts.
    startsAt: new Date(Math.min(startsAtMs, endsAtMs)).toISOString(),
    endsAt: new Date(endsAtMs).toISOString(),
  };
}
