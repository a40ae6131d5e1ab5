import { isNicKey } from '../../../../base/deviceKeys.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { GuestPayload } from '../../../../contract/intent/guestPayload.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import { isFirmwareDisk } from '../../execution/guestCalls/devices.ts';
import { desiredNics } from './guestParams.ts';
import { isSameDeviceValue, nicModels } from './mergeDevice.ts';

/** Finds the network devices and device options that an entry removes, through `reset` or by being complete. */

/** Options that identify a device or its data, or without which it does not work. */
const essentialOptions: ReadonlySet<string> = new Set([
  'file',
  'volume',
  'size',
  'format',
  'media',
  'mp',
  'model',
  'macaddr',
  'hwaddr',
  'name',
  'type',
  'bridge',
]);

/** Returns whether an option of a device can be removed. */
export function isRemovableOption(key: string, option: string): boolean {
  return !isFirmwareDisk(key) && !essentialOptions.has(option) && !nicModels.includes(option);
}

/** Returns the options to remove from a device. `desired` holds those that the entry lists, if it lists the device. */
export function removedOptions(
  { complete, reset = [], unmanaged = [] }: Pick<GuestPayload, 'complete' | 'reset' | 'unmanaged'>,
  key: string,
  live: string,
  desired: string | undefined,
): string[] {
  const listed = parsePropertyString(desired ?? '').pairs;
  const isWhole = complete === true && desired !== undefined && !unmanaged.includes(key);
  return [...parsePropertyString(live).pairs].flatMap(([option, value]) => {
    if (
      listed.has(option) ||
      !isRemovableOption(key, option) ||
      isSameDeviceValue(key, option, value, undefined)
    )
      return [];
    const name = `${key}.${option}`;
    return reset.includes(name) || (isWhole && !unmanaged.includes(name)) ? option : [];
  });
}

/** Returns the network devices to remove. */
export function removedNics(payload: GuestPayload, config: GuestConfigValues): string[] {
  const { complete, reset = [], unmanaged = [] } = payload;
  const listed = desiredNics(payload).map(({ key }) => key);
  return Object.keys(config).filter(
    (key) =>
      isNicKey(key) &&
      !listed.includes(key) &&
      (reset.includes(key) || (complete === true && !unmanaged.includes(key))),
  );
}

/** Returns a device's value without these options. */
export function withoutOptions(value: string, options: readonly string[]): string {
  return value
    .split(',')
    .filter((part) => !options.some((option) => part.startsWith(`${option}=`)))
    .join(',');
}
