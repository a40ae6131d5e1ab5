import { capitalize } from '../../base/text.ts';
import {
  type SilenceSchedule,
  silenceScheduleSchema,
  type Weekday,
  weekdays,
} from '../../contract/model/alarms/silenceSchedule.ts';

/** Parses and formats the schedule of a repeating silence, such as `Mon-Fri 22:00-06:00 Europe/Vienna`. */

const schedulePattern = /^([a-z, -]*)(\d\d?:\d\d)-(\d\d?:\d\d)(?: +(\S+))?$/i;

/** Returns `null` for an invalid text. Without days, the schedule is daily. Without a zone, it uses the local one. */
export function parseSchedule(text: string): SilenceSchedule | null {
  const [, days = '', from = '', to = '', zone] =
    schedulePattern.exec(text.trim().replace(/ ?[-–] ?/g, '-')) ?? [];
  return (
    silenceScheduleSchema.safeParse({
      days: parseDays(days.trim().toLowerCase()),
      from: from.padStart(5, '0'),
      to: to.padStart(5, '0'),
      timeZone: resolveTimeZone(zone),
    }).data ?? null
  );
}

/** Formats a schedule in the form that {@link parseSchedule} accepts. */
export function formatSchedule({ days, from, to, timeZone }: SilenceSchedule): string {
  const names = weekdays.filter((day) => days.includes(day)).map(capitalize);
  return `${names.length === weekdays.length ? 'daily' : names.join(', ')} ${from}–${to} ${timeZone}`;
}

function parseDays(text: string): Weekday[] | null {
  if (text === '' || text === 'daily') return [...weekdays];
  const ranges = text
    .split(/[, ]+/)
    .map((range) => range.split('-').map((name) => (weekdays as readonly string[]).indexOf(name)));
  if (ranges.some((bounds) => bounds.length > 2 || bounds.includes(-1))) return null;
  return weekdays.filter((_, index) =>
    ranges.some(([first = 0, last = first]) => (index - first + 7) % 7 <= (last - first + 7) % 7),
  );
}

function resolveTimeZone(timeZone: string | undefined): string | null {
  try {
    return new Intl.DateTimeFormat('en-US', { timeZone }).resolvedOptions().timeZone;
  } catch {
    return null;
  }
}
