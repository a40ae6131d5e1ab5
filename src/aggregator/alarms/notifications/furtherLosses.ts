import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { propertiesOf } from '../../../domain/alarms/alarmKinds.ts';

/** Compares an alarm with its last message, to find a loss that changes neither its severity nor its guests. */

/** Whether a guest has stopped that may have held the last copy of its disk. */
export function hasLostLastCopy({ kind, guests }: FleetAlarm, announced: FleetAlarm): boolean {
  if (kind !== 'guestDiskMissing') return false;
  const running = new Set(announced.guests.flatMap(({ vmid, isDown }) => (isDown ? [] : vmid)));
  return guests.some(({ vmid, isDown }) => isDown && running.has(vmid));
}

/** Whether more data has been lost. */
export function isFurtherLoss(alarm: FleetAlarm, announced: FleetAlarm): boolean {
  const hasRecurred = propertiesOf(alarm.kind).startsWithEachLoss && alarm.sinceMs > announced.sinceMs;
  return hasRecurred || hasLostLastCopy(alarm, announced);
}
