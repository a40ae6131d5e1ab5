import type { GuestPayload } from '../guestPayload.ts';
import type { GuestOption } from './guestOptions.ts';
import type { OptionValue } from './optionCodecs.ts';

/** Builds the fields of a document's entry from single settings. */

/** Returns the fields that give an option this value. */
export function fieldsOfOption(
  { field }: Pick<GuestOption, 'field'>,
  value: OptionValue,
): Partial<GuestPayload> {
  if (field === 'cloud_init.network') return { cloud_init: { network: { ipconfig0: String(value) } } };
  const [group = '', name] = field.split('.');
  return { [group]: name === undefined ? value : { [name]: value } };
}

/** Combines the fields of several settings. */
export function mergeFields(parts: readonly Partial<GuestPayload>[]): Partial<GuestPayload> {
  const merged: Partial<GuestPayload> = {};
  for (const { disks, nics, cloud_init: cloudInit, ...others } of parts) {
    Object.assign(merged, others);
    if (disks !== undefined) merged.disks = [...(merged.disks ?? []), ...disks];
    if (nics !== undefined) merged.nics = [...(merged.nics ?? []), ...nics];
    if (cloudInit !== undefined) merged.cloud_init = { ...merged.cloud_init, ...cloudInit };
  }
  return merged;
}
