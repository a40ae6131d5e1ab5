import { failedTaskMessages } from './failedTaskMessages.ts';

/** The time ranges of the Failed Tasks page, with their labels. */
export const taskRanges = {
  night: failedTaskMessages.lastNight(),
  day: failedTaskMessages.last24Hours(),
  week: failedTaskMessages.last7Days(),
} as const;
export type TaskRange = keyof typeof taskRanges;

const hourMs = 3_600_000;

/** The local hour at which "last night" begins. */
const eveningHour = 18;

/**
 * Returns the start of a range in epoch milliseconds. "Last night" starts at 18:00 yesterday, or at 18:00 today if
 * it is 22:00 or later.
 */
export function rangeStartMs(range: TaskRange, nowMs: number): number {
  if (range !== 'night') return nowMs - (range === 'day' ? 24 : 7 * 24) * hourMs;
  const evening = new Date(nowMs);
  evening.setHours(eveningHour, 0, 0, 0);
  // At 20:00, "last night" still means the previous night.
  if (evening.getTime() > nowMs - 4 * hourMs) evening.setDate(evening.getDate() - 1);
  return evening.getTime();
}
