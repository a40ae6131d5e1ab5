import { formatBytes, plural } from '../../base/format.ts';
import type { StoragePoint } from '../../contract/model/storageDetail.ts';

const dayS = 86_400;

/** Growth in bytes a day: the slope of the straight line that is nearest to all points. `null` with fewer than two. */
export function growthPerDay(points: readonly StoragePoint[]): number | null {
  const reported = points.flatMap(({ timeS, usedBytes }) =>
    usedBytes === null ? [] : [{ timeS, usedBytes }],
  );
  const [first] = reported;
  if (first === undefined || reported.length < 2) return null;
  const days = reported.map(({ timeS }) => (timeS - first.timeS) / dayS);
  const meanDay = days.reduce((sum, day) => sum + day, 0) / reported.length;
  const meanBytes = reported.reduce((sum, { usedBytes }) => sum + usedBytes, 0) / reported.length;
  let spread = 0;
  let common = 0;
  for (const [index, { usedBytes }] of reported.entries()) {
    const day = (days[index] ?? 0) - meanDay;
    spread += day * day;
    common += day * (usedBytes - meanBytes);
  }
  return spread === 0 ? null : common / spread;
}

/** "grows 12 GiB a day, full in about 27 d"; what it would take longer than a year for is not foreseen. */
export function growthText(
  points: readonly StoragePoint[],
  usedBytes: number | null,
  totalBytes: number | null,
): string {
  const perDay = growthPerDay(points);
  if (perDay === null) return 'not reported';
  const enough = (totalBytes ?? 0) / 10_000;
  if (Math.abs(perDay) <= enough) return 'hardly changes';
  if (perDay < 0) return `shrinks by ${formatBytes(-perDay)} a day`;
  const leftDays = usedBytes === null || totalBytes === null ? null : (totalBytes - usedBytes) / perDay;
  const grows = `grows by ${formatBytes(perDay)} a day`;
  if (leftDays === null || leftDays <= 0 || leftDays > 365) return grows;
  return `${grows}, full ${leftDays < 1 ? 'within a day' : `in about ${plural(Math.round(leftDays), 'day')}`}`;
}
