/** The severities of an alarm, most severe first. */
export const alarmSeverities = ['critical', 'warning', 'info'] as const;
export type AlarmSeverity = (typeof alarmSeverities)[number];

/** Whether a severity is at least as severe as `minimum`. */
export function isAtLeast(severity: AlarmSeverity, minimum: AlarmSeverity): boolean {
  return alarmSeverities.indexOf(severity) <= alarmSeverities.indexOf(minimum);
}
