import type { Silence } from './acknowledgement.ts';

/** How long an acknowledgment, a silence or a mark applies, and to which alarm. */

/** Whether an acknowledgment, a silence or a mark has expired. */
export function hasExpired({ expiresAtMs }: Pick<Silence, 'expiresAtMs'>, nowMs: number): boolean {
  return expiresAtMs !== null && expiresAtMs <= nowMs;
}

/**
 * Returns the part of an alarm's ID that does not depend on its severity. Alarms that escalate get a suffix while they
 * are critical.
 */
export function baseAlarmId(id: string): string {
  return id.replace(/ critical$/, '');
}
