/**
 * Parses a local time in the future: `YYYY-MM-DD HH:MM`, or `HH:MM` for its next occurrence. Returns epoch milliseconds,
 * or `null` if the text is not such a time.
 */
export function parseStartTime(text: string, nowMs: number): number | null {
  const match = /^(?:(\d{4})-(\d\d)-(\d\d)[ T]+)?([01]?\d|2[0-3]):([0-5]\d)$/.exec(text.trim());
  if (match === null) return null;
  const [, year, month, day, hours, minutes] = match;
  const date = year === undefined ? new Date(nowMs) : new Date(Number(year), Number(month) - 1, Number(day));
  // The constructor turns February 30 into a day in March.
  if (year !== undefined && date.getMonth() !== Number(month) - 1) return null;
  date.setHours(Number(hours), Number(minutes), 0, 0);
  if (year === undefined && date.getTime() <= nowMs) date.setDate(date.getDate() + 1);
  return date.getTime() > nowMs ? date.getTime() : null;
}
