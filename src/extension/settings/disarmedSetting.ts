import { shortestDelay } from './strictestSetting.ts';
import { getOwnAndMerged } from './userSettings.ts';

export const disarmedSetting = 'proxbox.disarmedMinutes';

/**
 * Returns how long HA can be disarmed before it is reported as a problem. An invalid setting falls back to the
 * default.
 */
export function disarmedLimitMs(): number {
  return shortestDelay(getOwnAndMerged('disarmedMinutes'), { min: 1, max: 10_080, fallback: 30 }) * 60_000;
}
