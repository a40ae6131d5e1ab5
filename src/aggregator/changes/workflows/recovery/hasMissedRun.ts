import type { StorageGuest } from './planContext.ts';
import { lastBackupOf } from './storageGuests.ts';

/** Recognizes the guests of one backup job by their times, because a backup does not name its job. */

const comparedBackups = 8;
const maxRunSeconds = 6 * 3_600;

/** Whether the guests that were always backed up together with a guest have had a further run without it. */
export function hasMissedRun(guest: StorageGuest, all: readonly StorageGuest[]): boolean {
  const times = timesOf(guest).slice(0, comparedBackups);
  const [last = 0, previous] = times;
  if (previous === undefined) return false;
  const runSeconds = Math.min(maxRunSeconds, (last - previous) / 2);
  // A job for workdays looks like a daily one until the weekend.
  const isDue = (time: number): boolean =>
    time - last > 0.75 * (last - previous) && (!isWeekend(time) || times.some(isWeekend));
  if (!all.some((other) => lastBackupOf(other) - last > runSeconds)) return false;
  const companions = all.filter((other) => {
    const shared = timesOf(other).filter(
      (time) => time > (times.at(-1) ?? 0) - runSeconds && time < last + runSeconds,
    );
    const isInRun = (time: number): boolean => times.some((own) => Math.abs(own - time) < runSeconds);
    return other !== guest && shared.length >= 2 && shared.every(isInRun);
  });
  const ahead = companions.filter((other) => timesOf(other).some(isDue));
  // A run takes the guests in the order of their VMIDs, and the loss may have interrupted it.
  const hasPassedGuest = ahead.length === companions.length || ahead.some(({ vmid }) => vmid > guest.vmid);
  return ahead.length >= 2 && ahead.length > companions.length / 2 && hasPassedGuest;
}

function timesOf({ backups }: StorageGuest): number[] {
  return backups.slice(0, 2 * comparedBackups).flatMap(({ taken_at: seconds }) => seconds ?? []);
}

function isWeekend(seconds: number): boolean {
  return new Date(seconds * 1000).getUTCDay() % 6 === 0;
}
