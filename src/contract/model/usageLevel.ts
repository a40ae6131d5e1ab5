import type { EffectiveLevels, Thresholds, UsageLevels } from './thresholds.ts';

/** Classifies a usage as warning or critical by the alarm thresholds. */

/** The thresholds of a cluster for which none are configured, or whose server does not report any. */
export const defaultThresholds: Thresholds = {
  storage: { warning: 90, critical: 95 },
  memory: { warning: 95, critical: 95 },
  cpu: { warning: 95, critical: null },
  backupAgeHours: null,
};

/** Returns the level that a usage from 0 to 1 has reached, or `null` if it is below both or was not reported. */
export function usageLevel(
  ratio: number | null,
  { warning, critical }: UsageLevels,
): 'warning' | 'critical' | null {
  if (ratio === null) return null;
  // Rounded, because 0.57 × 100 is slightly less than 57 in floating point.
  const percent = Math.round(ratio * 1e6) / 1e4;
  if (critical !== null && percent >= critical) return 'critical';
  return percent >= warning ? 'warning' : null;
}

/** Returns the levels that apply to a usage of a node or storage. */
export function levelsOf(
  { levels }: { readonly levels?: EffectiveLevels | undefined },
  usage: keyof EffectiveLevels,
  thresholds: Thresholds,
): UsageLevels {
  return levels?.[usage] ?? thresholds[usage === 'cpu' || usage === 'memory' ? usage : 'storage'];
}

/** Returns a usage from 0 to 1, rounded down to whole percent. Proxmox reports an unknown disk usage as 0 bytes. */
export function diskUsageRatio(usedBytes: number | null, maxBytes: number | null): number | null {
  return !usedBytes || !maxBytes ? null : Math.min(1, Math.floor((usedBytes / maxBytes) * 100) / 100);
}
