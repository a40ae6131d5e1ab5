import { dayMs } from '../../base/units.ts';

/**
 * The date after which a snapshot should be removed. It is a line of the snapshot's description, so that it is visible
 * in Proxmox and shared by all clients. Nothing deletes a snapshot because of it.
 */

const prefix = 'Remove after';
const linePattern = new RegExp(`^${prefix} (\\d{4}-\\d\\d-\\d\\d)\\.?[ \\t]*$`, 'im');

/** Returns the UTC date that is a number of days from now, such as `2027-01-06`. */
export function removalDateIn(days: number, nowMs: number): string {
  return new Date(nowMs + days * dayMs).toISOString().slice(0, 10);
}

/** Returns a description that ends with the removal date. */
export function withRemovalDate(description: string, date: string): string {
  return `${description.replace(linePattern, '').trim()}\n${prefix} ${date}`.trim();
}

/** Returns the removal date in a snapshot's description; `null` if it has no valid one. */
export function parseRemovalDate(description: string | null): string | null {
  const date = linePattern.exec(description ?? '')?.[1];
  if (date === undefined || Number.isNaN(Date.parse(date))) return null;
  return removalDateIn(0, Date.parse(date)) === date ? date : null;
}

/** Whether the day of a snapshot's removal date has ended in UTC. A snapshot without a date is never past it. */
export function isPastRemovalDate(
  { removeAfter }: { readonly removeAfter?: string | null | undefined },
  nowMs: number,
): boolean {
  return removeAfter != null && nowMs >= Date.parse(removeAfter) + dayMs;
}

/** A snapshot counts as old after this many days. */
export const oldSnapshotDays = 30;

/** Whether a guest's oldest snapshot is older than {@link oldSnapshotDays}. */
export function hasOldSnapshot(
  { oldestSnapshotMs }: { readonly oldestSnapshotMs: number | null },
  nowMs: number,
): boolean {
  return oldestSnapshotMs !== null && nowMs - oldestSnapshotMs > oldSnapshotDays * dayMs;
}
