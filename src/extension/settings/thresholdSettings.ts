import type { ThresholdsConfig } from '../../contract/config/thresholdsConfig.ts';
import { thresholdsConfigSchema } from '../../contract/config/thresholdsConfig.ts';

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
  const guestDisk = numberOf('guestDiskPercent', 100);
  const valid = (config: object): ThresholdsConfig => thresholdsConfigSchema.safeParse(config).data ?? {};
  const intervals = ['smartIntervalHours', 'guestAgentIntervalMinutes'].flatMap((name) => {
    const value = read(`thresholds.${name}`);
    return value === undefined || !(name in valid({ [name]: value })) ? [] : [[name, value]];
  });
  // One invalid entry must not discard the others.
  const overrides = ['nodes', 'storages', 'tags', 'guests'].flatMap((name) => {
    const entries = Object.entries(read(`thresholds.${name}`) ?? {}).filter(
      ([key, value]) => name in valid({ [name]: { [key]: value } }),
    );
    return entries.length === 0 ? [] : [[name, Object.fromEntries(entries)]];
  });
  return {
    ...valid(Object.fromEntries([...intervals, ...overrides])),
    ...(guestDisk === undefined ? {} : { guestDisk: { warning: guestDisk } }),
    ...(storage === undefined ? {} : { storage: { warning: storage } }),
    ...(memory === undefined ? {} : { memory: { critical: memory } }),
    ...(cpu === undefined ? {} : { cpu: { warning: cpu } }),
    ...(backupAgeHours === undefined ? {} : { backupAgeHours }),
  };
}
