/** The severities of an alarm, most severe first. */
export const alarmSeverities = ['critical', 'warning', 'info'] as const;
export type AlarmSeverity = (typeof alarmSeverities)[number];

/** Counts how often each severity occurs. */
export function countBySeverity(severities: readonly AlarmSeverity[]): Record<AlarmSeverity, number> {
  const counts = { critical: 0, warning: 0, info: 0 };
  for (const severity of severities) counts[severity] += 1;
  return counts;
}

/** Whether a severity is at least as severe as `minimum`. */
export function isAtLeast(severity: AlarmSeverity, minimum: AlarmSeverity): boolean {
  return alarmSeverities.indexOf(severity) <= alarmSeverities.indexOf(minimum);
}
