import { dayMs } from '../../../base/units.ts';
import { forecastStorage } from '../../../domain/alarms/advisories/forecastStorage.ts';
import type { pbsApi } from '../../../pbs/pbsApi.ts';

type Usage = Awaited<ReturnType<typeof pbsApi.usage.readAll>>[number];

/**
 * Returns when a datastore will be full, or `null` if there is no forecast. The server's own estimate is a line
 * through the whole month, which hides recent growth, so it applies only if the history is too short for a forecast.
 */
export function estimateFullTime(usage: Usage, nowMs: number): number | null {
  const totalBytes = (usage.used ?? 0) + (usage.avail ?? 0);
  const points = usage.history.map((ratio, index) => ({
    timeSeconds: (usage['history-start'] ?? 0) + index * (usage['history-delta'] ?? 0),
    usedBytes: ratio === null ? null : ratio * totalBytes,
    totalBytes,
  }));
  const { trend, daysLeft } = forecastStorage(points, {
    reservedBytes: 0,
    minFreeBytes: usage.avail ?? 0,
    hasBackups: true,
    nowMs,
  });
  if (daysLeft !== null) return (points.at(-1)?.timeSeconds ?? 0) * 1000 + daysLeft * dayMs;
  const reportedMs = (usage['estimated-full-date'] ?? 0) * 1000;
  return trend === 'tooLittleHistory' && reportedMs > nowMs ? reportedMs : null;
}
