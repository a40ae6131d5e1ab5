import { firstNames, formatDuration, plural, roughDuration } from '../../base/format.ts';
import type { Alarm } from './alarm.ts';

const hourMs = 3_600_000;
/** Nodes named before the rest is only counted. */
const namedAtMost = 3;

/** "px-04 lost 28 s · 11 guests down": what a headline and the status bar begin with. */
export function newsText(alarm: Alarm, nowMs: number): string {
  if (alarm.sinceMs === null) return steadyNews(alarm);
  return join(alarm, `${beforeAge(alarm)} ${formatDuration(nowMs - alarm.sinceMs)}`);
}

/** "px-04 lost 3 min · 11 guests down": the same for a row, which must not change every second. */
export function rowNews(alarm: Alarm, nowMs: number): string {
  if (alarm.sinceMs === null) return steadyNews(alarm);
  // "At least less than a minute" says nothing.
  const what = `${beforeAge(alarm)} ${roughDuration(nowMs - alarm.sinceMs)}`.replace(/ at least <1 min$/, '');
  return join(alarm, what);
}

/** The same for a page, which puts the stopwatch behind the first fact itself. */
export function pageNews(alarm: Alarm): string {
  return join(alarm, alarm.sinceMs === null ? alarm.what : beforeAge(alarm));
}

/** "2/5 3 s" would read as one figure. */
function beforeAge({ what }: Alarm): string {
  return /\d$/.test(what) ? `${what} for` : what;
}

/** The first of these alarms and those that belong to it: nodes that are lost at once are one outage. */
export function leadingAlarms(alarms: readonly Alarm[]): readonly Alarm[] {
  const [first] = alarms;
  if (first?.kind !== 'nodeLost') return alarms.slice(0, 1);
  return alarms.filter(
    ({ kind, clusterId, acknowledged }) =>
      kind === first.kind &&
      clusterId === first.clusterId &&
      (acknowledged === null) === (first.acknowledged === null),
  );
}

/** News of the leading alarms as one, because all of them have to be named where there is little room. */
export function joinedNews(
  alarms: readonly Alarm[],
): { readonly alarm: Alarm; readonly count: number } | null {
  const same = leadingAlarms(alarms);
  const [first] = same;
  if (first === undefined) return null;
  if (same.length < 2) return { alarm: first, count: 1 };
  const names = same.flatMap(({ subject }) => subject ?? []);
  const since = same.flatMap(({ sinceMs }) => sinceMs ?? []);
  const guests = same.flatMap((alarm) => alarm.guests);
  return {
    alarm: {
      ...first,
      subject: firstNames(names, namedAtMost),
      what: 'lost',
      sinceMs: since.length === 0 ? null : Math.min(...since),
      cost: guests.length === 0 ? first.cost : `${plural(guests.length, 'guest')} down`,
      guests,
    },
    count: same.length,
  };
}

/** The same without its stopwatch, for those who listen and for texts that stay. */
export function steadyNews(alarm: Alarm): string {
  return join(alarm, alarm.what);
}

function join({ subject, cost }: Alarm, what: string): string {
  return [subject === null ? what : `${subject} ${what}`, cost].filter((part) => part !== null).join(' · ');
}

/** How soon the words of an alarm are due again, milliseconds; `null` when they do not tick. */
export function tickOf({ sinceMs }: Alarm, nowMs: number): number | null {
  if (sinceMs === null) return null;
  return nowMs - sinceMs < hourMs ? 1_000 : 60_000;
}
