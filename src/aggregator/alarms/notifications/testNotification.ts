import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../base/clock.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { Notification } from '../../store/records/incident.ts';
import { toDeliveryError } from './channels/channel.ts';
import { openChannel } from './channels/openChannel.ts';
import { testKind } from './notificationRules.ts';
import { notificationTextMessages as messages } from './notificationTextMessages.ts';
import type { ResolvedChannel } from './resolveNotifications.ts';

/** Returns a message that shows whether a channel works. It belongs to no stored incident. */
export function testNotification(channel: string, nowMs: number): Notification {
  const id = randomUUID();
  const alarm: FleetAlarm = {
    id: `${testKind} ${id}`,
    kind: testKind,
    severity: 'info',
    cluster: null,
    subject: channel,
    summary: messages.testSummary(),
    explanation: messages.testExplanation({ name: channel }),
    nextStep: messages.testNextStep(),
    guests: [],
    sinceMs: nowMs,
    acknowledgement: null,
  };
  const baseline = { severity: alarm.severity, vmids: [] };
  const incident = { key: alarm.id, id, alarm, startedAtMs: nowMs, baseline, wasAcknowledged: false };
  return {
    id,
    status: 'firing',
    events: [{ change: 'started', atMs: nowMs, incident, replaces: null, remaining: [] }],
  };
}

/** Sends a test message through a channel. Resolves to the reason if that failed. */
export async function sendTestMessage(config: ResolvedChannel, clock: Clock): Promise<string | null> {
  const channel = openChannel(config, clock);
  const error = await channel
    .send(testNotification(config.name, clock.now()))
    .then(() => null, toDeliveryError);
  channel.dispose();
  return error?.message ?? null;
}
