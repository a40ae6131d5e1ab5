/** Formats local times, dates and UTC offsets for display. */

/** Formats the local time in 24-hour form: "12:03". */
export function formatTime(epochMs: number): string {
  const date = new Date(epochMs);
  return `${twoDigits(date.getHours())}:${twoDigits(date.getMinutes())}`;
}

/** Formats the local time with seconds: "12:03:14". */
export function formatTimeWithSeconds(epochMs: number): string {
  return `${formatTime(epochMs)}:${twoDigits(new Date(epochMs).getSeconds())}`;
}

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Formats the local date: "21 Nov". */
export function formatDay(epochMs: number): string {
  const date = new Date(epochMs);
  return `${date.getDate()} ${months[date.getMonth()]}`;
}

function twoDigits(value: number): string {
  return String(value).padStart(2, '0');
}

/** Formats the local date and time: "21 Nov 12:03". */
export function formatDayAndTime(epochMs: number): string {
  return `${formatDay(epochMs)} ${formatTime(epochMs)}`;
}

/** Returns the offset of the local time zone from UTC at a time, in minutes. East is positive. */
export function utcOffsetMinutes(epochMs: number): number {
  return 0 - new Date(epochMs).getTimezoneOffset();
}

/** Formats an offset from UTC: "UTC", "UTC+05:30". */
export function formatUtcOffset(minutes: number): string {
  const size = Math.abs(minutes);
  if (size === 0) return 'UTC';
  return `UTC${minutes < 0 ? '-' : '+'}${twoDigits(Math.floor(size / 60))}:${twoDigits(size % 60)}`;
}

/** Formats a time for a reader whose time zone is unknown: "2026-11-21 12:03 UTC". */
export function formatUtc(epochMs: number): string {
  return `${new Date(epochMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
