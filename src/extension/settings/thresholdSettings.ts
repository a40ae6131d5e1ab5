import type { ThresholdsConfig } from '../../contract/thresholdsConfig.ts';

/**
 * Returns the alarm thresholds of the built-in aggregator. An unset or invalid setting keeps the aggregator's default.
 *
 * @param read returns the user's value of a setting below `proxbox.`.
 */
export function thresholdSettings(read: (name: string) => unknown): ThresholdsConfig {
  const numberOf = (name: string, max: number): number | undefined => {
    const value = read(`thresholds.${name}`);
    return typeof value === 'number' && value >= 1 && value <= max ? value : undefined;
  };
  const storage = numberOf('storagePercent', 100);
  const memory = numberOf('memoryPercent', 100);
  const cpu = numberOf('cpuPercent', 100);
  const backupAgeHours = numberOf('backupAgeHours', 8_760);
  return {
    ...(storage === undefined ? {} : { storage: { warning: storage } }),
    ...(memory === undefined ? {} : { memory: { critical: memory } }),
    ...(cpu === undefined ? {} : { cpu: { warning: cpu } }),
    ...(backupAgeHours === undefined ? {} : { backupAgeHours }),
  };
}
