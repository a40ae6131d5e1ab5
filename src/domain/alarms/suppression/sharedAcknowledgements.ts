import type { SharedAcknowledgement } from '../../../contract/model/alarms/acknowledgement.ts';
import { toFleetId } from '../../model/fleetIds.ts';
import type { ClusterEntry, FleetRecordLookup } from '../../model/fleetRecordLookup.ts';
import { actorName } from '../../text/actorName.ts';
import type { Alarm } from '../alarm.ts';
import { serverAlarmId } from '../reportedAlarms.ts';
import type { StoredAcknowledgement } from './acknowledgementTracker.ts';

/** Converts alarm acknowledgments between the server's format and the client's. */

/** Returns the acknowledgments stored on a cluster's server, converted to local ids and the local clock. */
export function sharedAcknowledgements(
  source: FleetRecordLookup,
  { id, record, connection }: ClusterEntry,
): StoredAcknowledgement[] {
  return record.acknowledgements.map(({ alarm, by, atMs, guests, severity, comment, expiresAtMs }) => ({
    alarmId: toFleetId(connection.id, alarm),
    by: actorName(by),
    atMs: source.toLocalTime(connection.id, atMs),
    guests: guests.map((vmid) => source.guestId(id, vmid)),
    severity,
    comment,
    expiresAtMs: expiresAtMs === null ? null : source.toLocalTime(connection.id, expiresAtMs),
    isEndedByServer: severity !== null,
  }));
}

/** Converts an alarm for storage on its server. The connection id is removed, because it differs between clients. */
export function toSharedAlarm({
  id,
  connectionId,
  guests,
}: Pick<Alarm, 'id' | 'connectionId' | 'guests'>): Pick<SharedAcknowledgement, 'alarm' | 'guests'> {
  const vmids = guests.flatMap((guest) => Number(/\/(?:[a-z]+:)?(\d+)$/.exec(guest.id)?.[1] ?? Number.NaN));
  const alarm = serverAlarmId({ id, connectionId }) ?? id.replace(`:${connectionId}.`, ':');
  return { alarm, guests: vmids.filter(Number.isInteger) };
}
