import { cdMedium } from '../../../../base/cdDrive.ts';
import { isNicKey } from '../../../../base/deviceKeys.ts';
import { parseDisk, sizeGibOf } from '../../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { DevicePayload } from '../../../../contract/intent/guestPayload.ts';
import {
  type GuestConfigValues,
  type GuestOption,
  optionValue,
} from '../../../../contract/intent/options/guestOptions.ts';
import type { OptionValue } from '../../../../contract/intent/options/optionCodecs.ts';
import { pendingTag } from '../../execution/guestCalls/tags.ts';
import { displayValue } from './guestChanges.ts';
import { normalizeNic } from './mergeDevice.ts';

/** Expresses a guest's settings as the fields of a document. */

/** Returns the value of an option as a document gives it; `null` if it has none, or if it may hold a secret. */
export function documentValue(option: GuestOption, config: GuestConfigValues): OptionValue | null {
  const value = optionValue(option, config);
  if (option.key === 'tags' && Array.isArray(value)) return value.filter((tag) => tag !== pendingTag);
  const mayHoldSecret = ['cicustom', 'env', 'smbios1'].includes(option.key);
  return mayHoldSecret && displayValue(option.key, String(value)) !== value ? null : value;
}

/** Returns the entry of a disk or network device, or `null` if a document cannot describe it. */
export function deviceEntry(key: string, value: string): DevicePayload | null {
  if (isNicKey(key)) return { key, ...toOptions(normalizeNic(parsePropertyString(value)).pairs) };
  const disk = parseDisk(key, value);
  const { role, storage } = disk;
  const medium = cdMedium(value);
  if (medium !== null) return { key, iso: medium };
  if (storage === null) return null;
  if (role === 'cloudInit') return { key, value: `${storage}:cloudinit` };
  const sizeGib = role === 'data' ? sizeGibOf(disk) : null;
  // Proxmox records in `ms-cert` which certificates it has enrolled.
  const options = toOptions(
    [...disk.options].filter(([name]) => !['size', 'file', 'volume', 'ms-cert'].includes(name)),
  );
  return { key, storage, ...(sizeGib !== null && { size_gib: sizeGib }), ...options };
}

function toOptions(pairs: Iterable<readonly [string, string]>): Record<string, string | number> {
  return Object.fromEntries(
    [...pairs].map(([name, value]) => [name, /^(?:0|[1-9]\d{0,8})$/.test(value) ? Number(value) : value]),
  );
}
