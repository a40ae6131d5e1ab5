import { groupBy } from '../../../../base/groupBy.ts';
import { dayMs, hourMs } from '../../../../base/units.ts';
import type { KeepRule } from '../../../../contract/operate/retention.ts';
import { keepCounts } from '../../../../contract/operate/retention.ts';
import { utcOffsetMs } from '../../../../pve/calendarEvent.ts';

/** Numbers the period of each rule, given a local time. The epoch began on a Thursday, and weeks begin on Mondays. */
const periods: Readonly<Record<Exclude<KeepRule, 'keep-last'>, (localMs: number) => number>> = {
  'keep-hourly': (localMs) => Math.floor(localMs / hourMs),
  'keep-daily': (localMs) => Math.floor(localMs / dayMs),
  'keep-weekly': (localMs) => Math.floor((localMs / dayMs + 3) / 7),
  'keep-monthly': (localMs) => new Date(localMs).getUTCFullYear() * 12 + new Date(localMs).getUTCMonth(),
  'keep-yearly': (localMs) => new Date(localMs).getUTCFullYear(),
};

/** Returns the unprotected backups of one guest that Proxmox keeps. Their times are epoch seconds. */
export function applyRetention<Backup extends { readonly ctime: number }>(
  backups: readonly Backup[],
  retention: string,
  timeZone: string,
): Backup[] {
  const counts = keepCounts(retention);
  if (counts.size === 0) return [...backups];
  const newestFirst = backups
    .toSorted((a, b) => b.ctime - a.ctime)
    .map((backup) => ({ backup, localMs: backup.ctime * 1000 + utcOffsetMs(timeZone, backup.ctime * 1000) }));
  const kept = new Set<Backup>();
  const decided = new Set<Backup>();
  for (const [rule, count] of counts) {
    const groups = groupBy(newestFirst, ({ backup, localMs }) =>
      rule === 'keep-last' ? backup.ctime : periods[rule](localMs),
    );
    const uncovered = [...groups.values()]
      .filter((group) => !group.some(({ backup }) => kept.has(backup)))
      .map((group) => group.map(({ backup }) => backup).filter((backup) => !decided.has(backup)))
      .filter((group) => group.length > 0);
    for (const group of uncovered.slice(0, count))
      for (const [index, backup] of group.entries()) {
        decided.add(backup);
        if (index === 0) kept.add(backup);
      }
  }
  return [...kept];
}
