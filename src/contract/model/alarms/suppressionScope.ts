import type { Silence } from './acknowledgement.ts';

/** Helpers for checking whether an alarm suppression has expired and which alarm it applies to. */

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

/** Returns the IDs that an alarm has before and after it escalates. */
export function alarmIdVariants(id: string): string[] {
  return [baseAlarmId(id), `${baseAlarmId(id)} critical`];
}
