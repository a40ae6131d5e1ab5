import { dayMs } from '../../../base/units.ts';
import type { StoragePoint } from '../../../contract/model/storage/storageDetail.ts';
import type { StorageForecast } from '../../../contract/model/storage/storageForecast.ts';
import { growthSinceCleanup, lowestOf, monthlyGrowth, recentGrowth } from './growthRates.ts';

/*
 * The forecast follows each day's lowest free space, because the total of a ZFS or Ceph storage shrinks as the rest of
 * its pool grows. It uses the month's trend, unless the last days show clearly faster growth.
 */

const maxDaysLeft = 365;
/** A daily change below this share of the capacity counts as none. */
const stableRatio = 1 / 10_000;
/** The same for the last days alone, which are noisier. */
const minRecentRatio = 1 / 500;
/** A month of history cannot tell one cleanup from monthly pruning. With this little time left, no pruning is assumed. */
const urgentDays = 15;

/** A storage that will be full within this many days needs attention. */
export const fillingWarningDays = 30;

export interface ForecastOptions {
  readonly reservedBytes: number;
  /** The least free space that the storage reports now. The month's history shows a cleanup only hours later. */
  readonly minFreeBytes?: number;
  /** Whether the storage holds backups. Their usage falls whenever they are pruned, and rises again. */
  readonly hasBackups: boolean;
  readonly nowMs: number;
}

const noFigures = { bytesPerDay: null, daysLeft: null, reason: null };

/** Returns the forecast of a storage whose history could not be read. */
export function unknownForecast(reason: string): StorageForecast {
  return { ...noFigures, trend: 'unknown', reason };
}

/** Predicts when a storage will be full, from about a month of its usage. */
export function forecastStorage(points: readonly StoragePoint[], options: ForecastOptions): StorageForecast {
  const samples = points.flatMap(({ timeSeconds, usedBytes, totalBytes }) =>
    usedBytes === null || !totalBytes ? [] : { timeSeconds, totalBytes, freeBytes: totalBytes - usedBytes },
  );
  const lows = new Map<number, number>();
  // Days end with the newest sample, so that the last one is complete.
  const latest = samples.at(-1);
  if (latest === undefined || options.nowMs - latest.timeSeconds * 1000 >= 2 * dayMs)
    return { ...noFigures, trend: 'tooLittleHistory' };
  for (const { timeSeconds, freeBytes } of samples) {
    const age = Math.max(0, Math.floor(((latest.timeSeconds - timeSeconds) * 1000) / dayMs));
    lows.set(age, Math.min(freeBytes, lows.get(age) ?? freeBytes));
  }
  const freeNow = Math.max(latest.freeBytes, options.minFreeBytes ?? 0);
  const threshold = latest.totalBytes * stableRatio;
  const monthly = monthlyGrowth(lows, options.hasBackups);
  const regrowth = growthSinceCleanup(lows);
  const isUrgent = regrowth > 0 && freeNow - options.reservedBytes <= regrowth * urgentDays;
  const recent = isUrgent ? regrowth : recentGrowth(lows, options.hasBackups);
  const isFaster = recent > Math.max(latest.totalBytes * minRecentRatio, 1.25 * (monthly ?? 0));
  const rate = isFaster ? recent : monthly;
  if (rate === null) return { ...noFigures, trend: 'tooLittleHistory' };
  if (rate < -threshold) return { ...noFigures, trend: 'shrinking', bytesPerDay: Math.round(rate) };
  if (rate <= threshold) return { ...noFigures, trend: 'stable' };
  // Backups return to their weekly peak. Space that was added since then still counts.
  const weekAgo =
    samples.find(({ timeSeconds }) => (latest.timeSeconds - timeSeconds) * 1000 < 7 * dayMs) ?? latest;
  const freeAtPeak = lowestOf(lows, 0, 7) + Math.max(0, latest.totalBytes - weekAgo.totalBytes);
  // So does freed space beyond what the backups have taken back in the past.
  const freeBytes = options.hasBackups
    ? Math.max(Math.min(freeAtPeak, freeNow), freeNow - largestRise(samples, rate))
    : freeNow;
  const daysLeft = Math.max(0, (freeBytes - options.reservedBytes) / rate);
  return {
    trend: 'growing',
    bytesPerDay: Math.round(rate),
    daysLeft: daysLeft > maxDaysLeft ? null : Math.round(daysLeft),
    reason: null,
  };
}

/** Returns the largest rise in usage that the daily growth does not explain. */
function largestRise(
  samples: readonly { timeSeconds: number; freeBytes: number }[],
  bytesPerDay: number,
): number {
  let highest = Number.NEGATIVE_INFINITY;
  let rise = 0;
  for (const { timeSeconds, freeBytes } of samples) {
    const withoutGrowth = freeBytes + (bytesPerDay * timeSeconds * 1000) / dayMs;
    highest = Math.max(highest, withoutGrowth);
    rise = Math.max(rise, highest - withoutGrowth);
  }
  return rise;
}
