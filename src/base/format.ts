/** Formats durations, sizes, percentages and counts for display. */

/** Formats an age in its largest unit: "3s", "2m", "2h", "6d". A negative age (clock drift) becomes "0s". */
export function formatAge(ageMs: number): string {
  const seconds = Math.max(0, Math.floor(ageMs / 1000));
  if (seconds < 60) return `${seconds}s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes}m`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours}h` : `${Math.floor(hours / 24)}d`;
}

/**
 * Formats a duration in its two largest units: "42s", "1m 42s", "1h 2m", "3d". The units are always shown, because
 * "0:42" could be mistaken for a time of day.
 */
export function formatDuration(durationMs: number): string {
  const seconds = Math.max(0, Math.floor(durationMs / 1000));
  const units = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3_600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'm'],
    [seconds % 60, 's'],
  ] as const;
  const largest = units.findIndex(([count]) => count > 0);
  const displayedUnits = largest === -1 ? units.slice(-1) : units.slice(largest, largest + 2);
  return displayedUnits
    .filter(([count], index) => index === 0 || count > 0)
    .map(([count, unit]) => `${count}${unit}`)
    .join(' ');
}

/** Formats a duration for a label that must not change every second: "<1m", "3m", "2h". */
export function formatCoarseDuration(durationMs: number): string {
  return durationMs < 60_000 ? '<1m' : formatAge(durationMs);
}

/** Formats a memory or disk size in binary units: "16 GiB", "1.5 TiB", "512 MiB". */
export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  let value = bytes;
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit += 1;
  }
  const digits = value >= 10 || Number.isInteger(value) ? 0 : 1;
  return `${value.toFixed(digits)} ${units[unit]}`;
}

/** Formats a ratio (0…1) as a whole percentage: "34%". */
export function formatPercent(ratio: number): string {
  return `${Math.round(ratio * 100)}%`;
}

/** Formats a whole number with thousands separators: "1,742". */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}

/** Picks the singular or plural form: `plural(2, 'node')` is "2 nodes". */
export function plural(count: number, singular: string, pluralForm = `${singular}s`): string {
  return `${count} ${count === 1 ? singular : pluralForm}`;
}

/** Lists the first names and counts the rest: "pve1, pve2 and 3 more". */
export function formatNameList(names: readonly string[], maxNames: number): string {
  const omittedCount = names.length - maxNames;
  return `${names.slice(0, maxNames).join(', ')}${omittedCount > 0 ? ` and ${omittedCount} more` : ''}`;
}
