import { flagValue } from '../parameters.ts';
import type { GuestType } from './guestType.ts';
import { formatPropertyString, type Options, parseOptions, parseSize } from './propertyString.ts';

/** Parses the disks in a simulated guest's configuration. */

/** A disk or mount point in a configuration. */
export interface GuestDisk {
  readonly key: string;
  readonly volid: string;
  readonly sizeBytes: number;
  readonly options: Options;
}

const diskKeys = {
  qemu: /^(?:(?:ide|sata|scsi|virtio)\d+|efidisk0|tpmstate0)$/,
  lxc: /^(?:rootfs|mp\d+)$/,
} as const;

/** The default key of a disk's property string, which applies to a value that is written without a key. */
export const diskDefaultKey = { qemu: 'file', lxc: 'volume' } as const;

export function isDiskKey(type: GuestType, key: string): boolean {
  return diskKeys[type].test(key);
}

/** Parses a disk's options. The volume is stored under the guest type's default key. */
export function parseDisk(type: GuestType, text: string): Options {
  return parseOptions(text, diskDefaultKey[type]);
}

const diskFlags =
  /^(?:acl|backup|detect_zeroes|iothread|pre-enrolled-keys|quota|replicate|ro|scsiblock|shared|snapshot|ssd)$/;

/** Formats a disk as Proxmox stores it: the volume, a mount point's path, and the other options sorted by name. */
export function formatDisk(type: GuestType, options: Options): string {
  const defaultKey = diskDefaultKey[type];
  const stored: Options = new Map();
  for (const [option, value] of options)
    stored.set(option, diskFlags.test(option) ? (flagValue(value) ?? value) : value);
  if (stored.delete('mp')) stored.set(defaultKey, `${options.get(defaultKey)},mp=${options.get('mp')}`);
  return formatPropertyString(stored, defaultKey);
}

/** Formats new options for the same volume. Its size stays, whatever size was sent. */
export function withCurrentSize(type: GuestType, current: string, value: string): string {
  const options = parseDisk(type, value);
  const size = parseDisk(type, current).get('size');
  if (size !== undefined) options.set('size', size);
  return formatDisk(type, options);
}

export function isCdrom(options: Options): boolean {
  return options.get('media') === 'cdrom';
}

/** Whether a volume is the cloud-init drive. */
export function isCloudInit(volid: string): boolean {
  return /-cloudinit(?:\.\w+)?$/.test(volid);
}

/** Returns a guest's disks and mount points, without CD images and unused volumes. */
export function disksOf(type: GuestType, config: ReadonlyMap<string, string>): GuestDisk[] {
  const disks: GuestDisk[] = [];
  for (const [key, text] of config) {
    if (!isDiskKey(type, key)) continue;
    const options = parseDisk(type, text);
    const volid = options.get(diskDefaultKey[type]) ?? '';
    if (!volid.includes(':') || (isCdrom(options) && !isCloudInit(volid))) continue;
    disks.push({ key, volid, sizeBytes: parseSize(options.get('size') ?? '') ?? 0, options });
  }
  return disks;
}

/** Returns the volumes that were detached but not deleted. */
export function unusedVolumes(config: ReadonlyMap<string, string>): [key: string, volid: string][] {
  return [...config].flatMap(([key, text]): [string, string][] =>
    /^unused\d+$/.test(key) ? [[key, text.split(',')[0] ?? '']] : [],
  );
}

/** Parses an allocation request: `storage:8` means a new 8 GiB volume. */
export function parseAllocation(volid: string): { readonly storage: string; readonly gib: number } | null {
  const match = /^([A-Za-z][A-Za-z0-9._-]*):(\d+(?:\.\d+)?)$/.exec(volid);
  return match === null ? null : { storage: match[1] ?? '', gib: Number(match[2]) };
}

/** Returns the boot disk. Guest lists report its size as the guest's disk size. */
export function bootDisk(type: GuestType, config: ReadonlyMap<string, string>): GuestDisk | undefined {
  const disks = disksOf(type, config);
  if (type === 'lxc') return disks.find(({ key }) => key === 'rootfs');
  const bootOrder = /order=([^,]+)/.exec(config.get('boot') ?? '')?.[1]?.split(';') ?? [];
  const first = bootOrder
    .map((key) => disks.find((disk) => disk.key === key))
    .find((disk) => disk !== undefined);
  return first ?? disks.find(({ key }) => /^(?:scsi|virtio|sata|ide)/.test(key));
}

/** Returns the volume ID in a disk's options. */
export function volumeOf(type: GuestType, value: string): string {
  return parseDisk(type, value).get(diskDefaultKey[type]) ?? '';
}

/**
 * Keeps a detached disk as an unused volume, so that no change loses data. CD images are just removed.
 *
 * @returns the `unusedN` key
 */
export function markUnused(type: GuestType, config: Map<string, string>, value: string): string | null {
  const volid = volumeOf(type, value);
  if (!volid.includes(':') || isCdrom(parseDisk(type, value))) return null;
  const taken = new Set(unusedVolumes(config).map(([key]) => key));
  for (let index = 0; ; index += 1) {
    const key = `unused${index}`;
    if (taken.has(key)) continue;
    config.set(key, volid);
    return key;
  }
}
