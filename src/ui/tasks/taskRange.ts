/** For how long back failed tasks are listed. */
export const taskRanges = {
  night: 'last night',
  day: 'last 24 hours',
  week: 'last 7 days',
} as const;
export type TaskRange = keyof typeof taskRanges;

const hourMs = 3_600_000;

/** When the evening begins after which it is night, hours of the local day. */
const eveningHour = 18;

/** The moment from which a range is listed, epoch milliseconds; the night began yesterday evening, or this one once it is late. */
export function rangeStartMs(range: TaskRange, nowMs: number): number {
  if (range !== 'night') return nowMs - (range === 'day' ? 24 : 7 * 24) * hourMs;
  const evening = new Date(nowMs);
  evening.setHours(eveningHour, 0, 0, 0);
  // At eight in the evening the last night is the one before.
  if (evening.getTime() > nowMs - 4 * hourMs) evening.setDate(evening.getDate() - 1);
  return evening.getTime();
}
