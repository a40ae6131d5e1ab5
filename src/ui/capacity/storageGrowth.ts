import { formatBytes } from '../../base/format.ts';
import type { StoragePoint } from '../../contract/model/storage/storageDetail.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { capacityMessages } from './capacityMessages.ts';

/** Estimates a storage's growth and when it will be full. */

const secondsPerDay = 86_400;

/** Returns a storage's growth in bytes per day by linear regression, or `null` with fewer than two data points. */
export function growthPerDay(points: readonly StoragePoint[]): number | null {
  const reported = points.flatMap(({ timeSeconds, usedBytes }) =>
    usedBytes === null ? [] : [{ timeSeconds, usedBytes }],
  );
  const [first] = reported;
  if (first === undefined || reported.length < 2) return null;
  const days = reported.map(({ timeSeconds }) => (timeSeconds - first.timeSeconds) / secondsPerDay);
  const meanDay = days.reduce((sum, day) => sum + day, 0) / reported.length;
  const meanBytes = reported.reduce((sum, { usedBytes }) => sum + usedBytes, 0) / reported.length;
  let variance = 0;
  let covariance = 0;
  for (const [index, { usedBytes }] of reported.entries()) {
    const day = (days[index] ?? 0) - meanDay;
    variance += day * day;
    covariance += day * (usedBytes - meanBytes);
  }
  return variance === 0 ? null : covariance / variance;
}

/** Describes a storage's growth, with a forecast if it will be full within a year. */
export function growthText(
  points: readonly StoragePoint[],
  usedBytes: number | null,
  totalBytes: number | null,
): string {
  const perDay = growthPerDay(points);
  if (perDay === null) return commonMessages.notReported();
  const threshold = (totalBytes ?? 0) / 10_000;
  if (Math.abs(perDay) <= threshold) return capacityMessages.growthStable();
  if (perDay < 0) return capacityMessages.shrinking({ size: formatBytes(-perDay) });
  const daysLeft = usedBytes === null || totalBytes === null ? null : (totalBytes - usedBytes) / perDay;
  const size = formatBytes(perDay);
  if (daysLeft === null || daysLeft <= 0 || daysLeft > 365) return capacityMessages.growing({ size });
  return daysLeft < 1
    ? capacityMessages.fullWithinDay({ size })
    : capacityMessages.fullInDays({ size, days: Math.round(daysLeft) });
}
