import { userValue } from './userValue.ts';

export const disarmedSetting = 'proxbox.disarmedMinutes';

const defaultMinutes = 30;

/** How long HA may be disarmed before that is a problem and is reported again, milliseconds; nonsense reads as the default. */
export function disarmedLimitMs(): number {
  const minutes = userValue('disarmedMinutes');
  const isSane = typeof minutes === 'number' && minutes >= 1 && minutes <= 10_080;
  return (isSane ? minutes : defaultMinutes) * 60_000;
}
