import type { AlarmSeverity } from '../../contract/model/fleetAlarm.ts';
import { type Alarm, isPersistent, severityOf } from './alarm.ts';

/** Decides how prominently alarms are shown. Acknowledgements play no part in it. */

/** Whether an alarm colors its cluster. Informational alarms are only listed and counted. */
export function needsAttention(alarm: Alarm): boolean {
  return severityOf(alarm) !== 'info';
}

/** Whether an alarm can be the headline of a row, a page or the status bar. */
export function canBeHeadline(alarm: Alarm): boolean {
  return needsAttention(alarm) && !isPersistent(alarm);
}

/** Counts alarms by severity, as the aggregator's routes and metrics do. */
export function countBySeverity(alarms: readonly Alarm[]): Record<AlarmSeverity, number> {
  const counts = { critical: 0, warning: 0, info: 0 };
  for (const alarm of alarms) counts[severityOf(alarm)] += 1;
  return counts;
}
