import { dayMs } from '../../../../base/units.ts';

/** A shorter series may be what a common retention, such as a month of daily backups, keeps. */
const minDays = 35;
const minBackups = 15;
const sampleSize = 7;

/**
 * Returns whether a guest's backups, oldest first, show that nothing prunes them. A retention thins out the oldest ones,
 * so most of those must still be as close together as the runs of the job.
 */
export function looksUnpruned(
  backups: readonly { readonly ctime: number | null; readonly protected: boolean | null }[],
  runsPerDay: number,
): boolean {
  const days = backups.flatMap((backup) =>
    backup.protected || backup.ctime === null ? [] : (backup.ctime * 1000) / dayMs,
  );
  if (runsPerDay === 0 || days.length < minBackups || (days.at(-1) ?? 0) - (days[0] ?? 0) < minDays)
    return false;
  const gaps = days.slice(1, sampleSize + 1).map((day, index) => day - (days[index] ?? 0));
  // Weekends and failed runs leave gaps too.
  return gaps.filter((gap) => gap * runsPerDay > 1.5).length <= 2;
}
