import { isNicKey, isVolumeKey } from '../../../../base/deviceKeys.ts';
import { formatBytes } from '../../../../base/format.ts';
import { parseDisk } from '../../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import { plainText } from '../../../../base/text.ts';
import { guestOptions } from '../../../../contract/intent/options/guestOptions.ts';
import type { Finding } from '../../../../contract/operate/finding.ts';
import { deviceNames, settingMessages as messages, settingNames } from './settingMessages.ts';

/** Gives the settings of guests and jobs plain names and readable values. */

const namesByKey = new Map(Object.entries(settingNames));
const mibKeys = ['memory', 'balloon', 'swap'];
const flagKeys = [
  'onboot',
  'protection',
  'agent',
  'numa',
  'tablet',
  'unprivileged',
  'template',
  'ciupgrade',
  'full',
];
/** Their values are too long for a preview, or may be private. */
const opaqueKeys = ['description', 'sshkeys', 'cipassword', 'password', 'smbios1', 'meta', 'env'];
const maxValueLength = 60;

/** Returns the plain name of a configuration key. `value` tells a disk from a drive. */
export function settingName(key: string, value = ''): string {
  const known = namesByKey.get(key)?.();
  if (known !== undefined) return known;
  if (isNicKey(key)) return messages.device({ name: deviceNames.network(), key });
  if (key.startsWith('ipconfig'))
    return messages.device({ name: deviceNames.address(), key: key.replace('ipconfig', 'net') });
  if (isVolumeKey(key)) {
    const { role } = parseDisk(key, value);
    const name = role === 'cdrom' || role === 'cloudInit' ? deviceNames[role]() : deviceNames.disk();
    return messages.device({ name, key });
  }
  const option = [...guestOptions.qemu, ...guestOptions.lxc].find((each) => each.key === key && !each.part);
  const words = (option?.formLabel ?? key).replace(/^ha\./, 'HA ').replaceAll(/[._-]/g, ' ');
  return plainText(words.charAt(0).toUpperCase() + words.slice(1), maxValueLength);
}

function readableValue(key: string, value: string): string {
  if (mibKeys.includes(key) && /^\d+$/.test(value)) return formatBytes(Number(value) * 1024 ** 2);
  if (flagKeys.includes(key) && /^[01]$/.test(value)) return value === '1' ? messages.on() : messages.off();
  if (key === 'boot' || key === 'tags') return value.replace(/^order=/, '').replaceAll(';', ', ');
  if (isVolumeKey(key)) return readableDisk(key, value);
  const { pairs } = parsePropertyString(value);
  const bridge = pairs.get('bridge');
  const tag = pairs.get('tag');
  if (isNicKey(key) && bridge !== undefined)
    return tag === undefined ? bridge : messages.vlan({ bridge, tag });
  return key.startsWith('ipconfig') ? (pairs.get('ip') ?? value) : value;
}

function readableDisk(key: string, value: string): string {
  const { role, volume, storage, sizeBytes } = parseDisk(key, value);
  if (role === 'cdrom') return volume === 'none' ? messages.empty() : volume.replace(/^.*\//, '');
  // A new disk is written as its storage and its size in GiB.
  const [, newStorage, gib] = /^([^:]+):([\d.]+)$/.exec(volume) ?? [];
  const bytes = gib === undefined ? sizeBytes : Number(gib) * 1024 ** 3;
  const place = newStorage ?? storage;
  return place === null || !bytes
    ? (place ?? value)
    : messages.diskOn({ size: formatBytes(bytes), storage: place });
}

/** Returns the options of a device that differ, for a change that its readable value does not show. */
function otherOptions(value: string, other: string): string {
  const shared = other.split(',');
  const own = value.split(',').filter((option) => !shared.includes(option));
  return own.length === 0 ? messages.unset() : own.join(', ');
}

/** Describes a change such as "Memory: 6 GiB → 4 GiB". `null` means unset. The values must be free of secrets. */
export function describeSetting(key: string, before: string | null, after: string | null): Finding {
  const name = settingName(key, after ?? before ?? '');
  if (after === null || after === '') return messages.removed.finding({ name });
  if (opaqueKeys.includes(key)) return messages.edited.finding({ name });
  const shorten = (text: string): string => plainText(text, maxValueLength);
  const next = readableValue(key, after);
  if (before === null || before === '') return messages.set.finding({ name, after: shorten(next) });
  const old = readableValue(key, before);
  return messages.changed.finding({
    name,
    before: shorten(old === next ? otherOptions(before, after) : old),
    after: shorten(old === next ? otherOptions(after, before) : next),
  });
}
