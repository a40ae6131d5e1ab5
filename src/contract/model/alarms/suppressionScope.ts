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

/** Returns the one spelling of a mount point. Those of Windows are not case-sensitive. */
export function normalizeMountPoint(path: string): string {
  return (path.startsWith('/') ? path : path.toUpperCase()).replace(/(?<=.)[\\/]$/, '');
}

/** Returns the name of the mark that ignores a guest's mount point. */
export function mountMarkName(vmid: number, mountPoint: string): string {
  return `${vmid}:${normalizeMountPoint(mountPoint)}`;
}

/** Splits a name of {@link mountMarkName}; `null` for any other text. */
export function parseMountMarkName(name: string): { vmid: number; mountPoint: string } | null {
  const [, vmid, mountPoint] = /^([1-9]\d{2,8}):(\P{Cc}{1,255})$/u.exec(name) ?? [];
  return mountPoint === undefined ? null : { vmid: Number(vmid), mountPoint };
}
