import type { DeliveryReason } from '../../../contract/alarms/notificationRoutes.ts';
import { type AlarmSeverity, isAtLeast } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { channelSettleTimeMs, propertiesOf } from '../../../domain/alarms/alarmKinds.ts';
import { isNoticeKind } from './noticeKinds.ts';

/** Decides when an alarm is sent through a channel. */

/** Why a channel queues no message about an alarm for now. */
export interface Hold {
  readonly reason: DeliveryReason;
  /** The alarm that this one belongs to. */
  readonly cause?: FleetAlarm;
}

/** Returns the hold for an acknowledged or silenced alarm. */
export function suppressionOf({ acknowledgement }: FleetAlarm): Hold | null {
  if (acknowledgement === null) return null;
  return { reason: acknowledgement.silenceId === undefined ? 'acknowledged' : 'silenced' };
}

/** The alarm kind of a test message. */
export const testKind = 'test';

/**
 * The minimum time that this process must have seen an alarm, because some brief conditions report an old start time.
 */
const minObservedMs = 5_000;

/**
 * Whether a condition has lasted long enough to be sent.
 *
 * @param observedMs how long this process has seen it.
 * @param ageMs how long it has lasted according to the alarm.
 */
export function hasSettled(kind: string, observedMs: number, ageMs: number): boolean {
  const settleMs = isNoticeKind(kind) ? 0 : channelSettleTimeMs(kind);
  return observedMs >= settleMs || (observedMs >= minObservedMs && ageMs >= settleMs);
}

/** Whether to notify again when the alarm gains a guest. True for kinds in which each guest is a separate failure. */
export function escalatesOnNewGuests({ kind }: FleetAlarm): boolean {
  const { scope, area = 'monitoring', isInformational = false } = propertiesOf(kind);
  return scope === 'guests' || (['guests', 'backups', 'replication'].includes(area) && !isInformational);
}

/** Whether a channel gets an alarm. A channel for warnings gets every notice, including the clean end of a run. */
export function meetsSeverity({ kind, severity }: FleetAlarm, minSeverity: AlarmSeverity): boolean {
  return isAtLeast(severity, minSeverity) || (isNoticeKind(kind) && minSeverity === 'warning');
}
