import { groupBy } from '../../../../../base/groupBy.ts';
import { dayMs, hourMs } from '../../../../../base/units.ts';
import type { KeepRule } from '../../../../../contract/operate/retention.ts';
import { keepCounts } from '../../../../../contract/operate/retention.ts';
import { type CalendarEvent, previousOccurrence, utcOffsetMs } from '../../../../../pve/calendarEvent.ts';

/** Numbers the period of each rule, given a local time. The epoch began on a Thursday, and weeks begin on Mondays. */
const periods: Readonly<Record<Exclude<KeepRule, 'keep-last'>, (localMs: number) => number>> = {
  'keep-hourly': (localMs) => Math.floor(localMs / hourMs),
  'keep-daily': (localMs) => Math.floor(localMs / dayMs),
  'keep-weekly': (localMs) => Math.floor((localMs / dayMs + 3) / 7),
  'keep-monthly': (localMs) => new Date(localMs).getUTCFullYear() * 12 + new Date(localMs).getUTCMonth(),
  'keep-yearly': (localMs) => new Date(localMs).getUTCFullYear(),
};

/** More backups than this cannot be told apart in a picture. */
const maxListedBackups = 500;
/** No period is longer. */
const maxPeriodMs = 367 * dayMs;

/**
 * Returns when the backups were made that a guest has once a schedule has run for long enough, newest first. A monthly or
 * yearly one can be up to a week older in reality, because a weekly rule has thinned out its month before.
 */
export function listKeptTimes(
  retention: string,
  event: CalendarEvent,
  timeZone: string,
  nowMs: number,
): number[] {
  const timesMs: number[] = [];
  for (const [rule, count] of keepCounts(retention))
    for (let index = 0; index < count && timesMs.length < maxListedBackups; index += 1) {
      const lastMs = timesMs.at(-1);
      const atMs = previousOccurrence(
        event,
        timeZone,
        lastMs === undefined ? nowMs : endOfPeriodBefore(rule, lastMs, timeZone),
      );
      if (atMs === null) return timesMs;
      timesMs.push(atMs);
    }
  return timesMs;
}

/** Returns the last second of the period of a rule that precedes that of a time. */
function endOfPeriodBefore(rule: KeepRule, atMs: number, timeZone: string): number {
  if (rule === 'keep-last') return atMs - 1000;
  const periodAt = (seconds: number): number =>
    periods[rule](seconds * 1000 + utcOffsetMs(timeZone, seconds * 1000));
  let inside = Math.floor(atMs / 1000);
  let before = inside - maxPeriodMs / 1000;
  const period = periodAt(inside);
  while (inside - before > 1) {
    const middle = Math.floor((inside + before) / 2);
    if (periodAt(middle) < period) before = middle;
    else inside = middle;
  }
  return before * 1000;
}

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
