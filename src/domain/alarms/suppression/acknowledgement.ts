import { type AlarmSeverity, isAtLeast } from '../../../contract/model/alarms/alarmSeverity.ts';
import { baseAlarmId } from '../../../contract/model/alarms/suppressionScope.ts';
import { kindOfAlarmId } from '../alarmIds.ts';

/** Defines an alarm acknowledgment, and checks whether it still applies. */

/** Records who acknowledged or silenced an alarm. It stops notifications, and affects no color, count or order. */
export interface Acknowledgement {
  readonly by: string;
  /** Epoch milliseconds. */
  readonly atMs: number;
  readonly comment: string | null;
  /** `null` if it has no time limit. */
  readonly expiresAtMs: number | null;
  /** Set if a silence covers the alarm. */
  readonly silenceId?: string | undefined;
  /** Set if a dismissal covers the advisory. `atMs` is then unknown. */
  readonly isDismissal?: boolean;
}

/** An alarm at one point in time. `Guest` identifies a guest. */
interface AlarmSnapshot<Guest> {
  readonly id: string;
  /** `null` if it was not recorded. */
  readonly severity: AlarmSeverity | null;
  readonly guests: readonly Guest[];
}

/** Whether `current` is the acknowledged alarm, and has not become more severe or spread to other guests. */
export function isCoveredByAcknowledgement<Guest>(
  acknowledged: AlarmSnapshot<Guest>,
  current: AlarmSnapshot<Guest> & { readonly severity: AlarmSeverity },
): boolean {
  const isSameAlarm =
    acknowledged.severity === null
      ? acknowledged.id === current.id
      : baseAlarmId(acknowledged.id) === baseAlarmId(current.id) &&
        isAtLeast(acknowledged.severity, current.severity);
  if (!isSameAlarm) return false;
  // Before 0.10.0, this alarm named no guests.
  if (acknowledged.guests.length === 0 && kindOfAlarmId(current.id) === 'backupsExposed') return true;
  const guests = new Set(acknowledged.guests);
  return current.guests.every((guest) => guests.has(guest));
}
