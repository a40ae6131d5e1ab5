import type { StoragePoint } from '../../contract/model/storage/storageDetail.ts';
import type { StorageForecast } from '../../contract/model/storage/storageForecast.ts';

/*
 * Each day's peak is compared with the same day one week earlier, which cancels daily and weekly cycles such as
 * backups and their pruning. The median of these differences ignores a single import or cleanup.
 */

const dayMs = 86_400_000;
const week = 7;
/** A single jump changes seven differences, so the median of fourteen still ignores it. */
const minDifferences = 14;
const maxDaysLeft = 365;
/** A daily change below this share of the capacity counts as none. */
const stableRatio = 1 / 10_000;

/** A storage that will be full within this many days needs attention. */
export const fillingWarningDays = 30;

export interface ForecastOptions {
  readonly reservedBytes: number;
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
  const peaks = dailyPeaks(points, options.nowMs);
  const differences = [...peaks]
    .flatMap(([age, bytes]) => {
      const earlier = peaks.get(age + week);
      return earlier === undefined ? [] : [(bytes - earlier) / week];
    })
    .sort((a, b) => a - b);
  const latest = points.findLast(({ usedBytes, totalBytes }) => usedBytes !== null && totalBytes !== null);
  const isCurrent = peaks.has(0) || peaks.has(1);
  if (differences.length < minDifferences || !isCurrent || latest?.usedBytes == null || !latest.totalBytes)
    return { ...noFigures, trend: 'tooLittleHistory' };
  const peakOf = (fromAge: number, toAge: number): number =>
    Math.max(0, ...[...peaks].flatMap(([age, bytes]) => (age >= fromAge && age < toAge ? bytes : [])));
  const lastWeekPeak = peakOf(0, week);
  const median = differences[Math.floor((differences.length - 1) / 2)] ?? 0;
  const threshold = latest.totalBytes * stableRatio;
  if (median < -threshold) return { ...noFigures, trend: 'shrinking', bytesPerDay: Math.round(median) };
  // Growth that has ended is not extended, as when a new backup storage reaches its retention.
  const rate = Math.min(median, (lastWeekPeak - peakOf(week, 2 * week)) / week);
  const isBelowEarlierPeak = options.hasBackups && lastWeekPeak <= peakOf(week, Number.POSITIVE_INFINITY);
  if (rate <= threshold || isBelowEarlierPeak) return { ...noFigures, trend: 'stable' };
  const usedBytes = options.hasBackups ? lastWeekPeak : latest.usedBytes;
  const daysLeft = Math.max(0, (latest.totalBytes - options.reservedBytes - usedBytes) / rate);
  return {
    trend: 'growing',
    bytesPerDay: Math.round(rate),
    daysLeft: daysLeft > maxDaysLeft ? null : Math.round(daysLeft),
    reason: null,
  };
}

/** Returns the highest usage of each day, by the age of the day. */
function dailyPeaks(points: readonly StoragePoint[], nowMs: number): ReadonlyMap<number, number> {
  const peaks = new Map<number, number>();
  for (const { timeSeconds, usedBytes } of points) {
    const age = Math.max(0, Math.floor((nowMs - timeSeconds * 1000) / dayMs));
    if (usedBytes !== null) peaks.set(age, Math.max(usedBytes, peaks.get(age) ?? 0));
  }
  return peaks;
}
