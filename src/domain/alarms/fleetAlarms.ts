import type { FleetAlarm } from '../../contract/model/fleetAlarm.ts';
import type { ClusterEntry } from '../model/connectedRecords.ts';
import { type Alarm, severityOf } from './alarm.ts';
import { staticHeadline } from './alarmText.ts';
import { vmidOf } from './guestNames.ts';

/** Converts alarms between the domain model and the wire format. */

/** Removes the connection from a fleet id or an alarm id, because it differs between clients and servers. */
export function withoutConnection(id: string, connectionId: string): string {
  return id.replace(`:${connectionId}.`, ':');
}

/**
 * Converts an alarm of a cluster to the wire format.
 *
 * @param firstSeenMs the start time for an alarm that has none of its own.
 */
export function toFleetAlarm(alarm: Alarm, { record }: ClusterEntry, firstSeenMs: number): FleetAlarm {
  const { acknowledged, connectionId } = alarm;
  return {
    id: withoutConnection(alarm.id, connectionId),
    kind: alarm.kind,
    severity: severityOf(alarm),
    cluster: record.key,
    subject: alarm.subject ?? record.name,
    summary: staticHeadline(alarm),
    explanation: alarm.explanation,
    nextStep: alarm.nextStep,
    guests: alarm.guests
      .map(({ id, name }) => ({ vmid: vmidOf(id), name }))
      .filter(({ vmid }) => Number.isInteger(vmid)),
    sinceMs: Math.min(alarm.sinceMs ?? firstSeenMs, firstSeenMs),
    acknowledgement: acknowledged === null ? null : { comment: null, expiresAtMs: null, ...acknowledged },
  };
}
