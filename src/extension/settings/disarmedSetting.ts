import { getUserSetting } from './userSettings.ts';

export const disarmedSetting = 'proxbox.disarmedMinutes';

const defaultMinutes = 30;

/**
 * Returns how long HA can be disarmed before it is reported as a problem. An invalid setting falls back to the
 * default.
 */
export function disarmedLimitMs(): number {
  const minutes = getUserSetting('disarmedMinutes');
  const isValid = typeof minutes === 'number' && minutes >= 1 && minutes <= 10_080;
  return (isValid ? minutes : defaultMinutes) * 60_000;
}
