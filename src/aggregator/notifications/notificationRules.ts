import type { FleetAlarm } from '../../contract/model/fleetAlarm.ts';
import { alarmKind, isAlarmKind, settleMsOf } from '../../domain/alarms/alarmKinds.ts';

/** When an alarm is sent through a channel. */

/** The kind of the alarm for a waiting approval request. It is sent, but it is not an alarm of the fleet. */
export const approvalKind = 'approvalWaiting';

/** The kind of the alarm in a test message. */
export const testKind = 'test';

/** How long this process must have seen an alarm. Some brief conditions report an old start time. */
const minObservedMs = 5_000;

/**
 * Whether a condition has lasted long enough to be sent.
 *
 * @param observedMs how long this process has seen it.
 * @param ageMs how long it has lasted according to the alarm.
 */
export function hasSettled(kind: string, observedMs: number, ageMs: number): boolean {
  const settleMs = kind === approvalKind ? 0 : settleMsOf(kind);
  return observedMs >= settleMs || (observedMs >= minObservedMs && ageMs >= settleMs);
}

/** Whether another guest in an alarm is a new failure, rather than a change in who is exposed to the same one. */
export function worsensWithGuests({ kind }: FleetAlarm): boolean {
  if (kind === 'backupFailed' || kind === 'replicationFailed') return true;
  return isAlarmKind(kind) && alarmKind(kind).scope === 'guests';
}
