import type { SharedAcknowledgement } from '../../contract/model/acknowledgement.ts';
import type { ClusterEntry, ConnectedRecords } from '../model/connectedRecords.ts';
import { toConsoleId } from '../model/fleetIds.ts';
import { nameOf } from '../text/actorName.ts';
import type { KeptAcknowledgement } from './acknowledgements.ts';
import type { Alarm } from './alarm.ts';

/** What the server of a cluster reports of who has acknowledged its alarms, in the ids and on the clock of this console. */
export function sharedAcknowledgements(
  source: ConnectedRecords,
  { id, record, connection }: ClusterEntry,
): KeptAcknowledgement[] {
  return record.acknowledgements.map(({ alarm, by, atMs, guests }) => ({
    alarmId: toConsoleId(connection.id, alarm),
    by: nameOf(by),
    atMs: source.toConsoleTime(connection.id, atMs),
    guests: guests.map((vmid) => source.guestId(id, vmid)),
  }));
}

/** An alarm as its server is to know it: another console calls the connection otherwise. */
export function toSharedAlarm({
  id,
  connectionId,
  guests,
}: Pick<Alarm, 'id' | 'connectionId' | 'guests'>): Pick<SharedAcknowledgement, 'alarm' | 'guests'> {
  const vmids = guests.flatMap((guest) => Number(/\/(?:[a-z]+:)?(\d+)$/.exec(guest.id)?.[1] ?? Number.NaN));
  return { alarm: id.replace(`:${connectionId}.`, ':'), guests: vmids.filter(Number.isInteger) };
}
