import { isNumberedBus } from '../../../../base/deviceKeys.ts';
import { volumeOf } from '../../../../base/guestDisk.ts';
import { parsePropertyString, parseSize } from '../../../../base/propertyString.ts';
import type { DevicePayload } from '../../../../contract/intent/guestPayload.ts';
import { readNonEmptyText } from '../../../../pve/values.ts';

/** Parses the disks and network interfaces in a request to create or update a guest. */

/** The volume that backs a disk. */
export type VolumeSource =
  /** A new volume. Storage and size are `null` when not specified. */
  | {
      readonly kind: 'new';
      readonly storage: string | null;
      /** Whether the storage is the payload's default, which does not apply to existing disks. */
      readonly isDefault: boolean;
      readonly sizeGib: number | null;
      /** The image that is copied into it. */
      readonly image?: string;
    }
  | { readonly kind: 'cloudinit'; readonly storage: string }
  /** An ISO image, such as `local:iso/debian.iso`. */
  | { readonly kind: 'image'; readonly volid: string }
  /** An empty drive. */
  | { readonly kind: 'empty' }
  /** An existing volume, a host path, or an unrecognized value. */
  | { readonly kind: 'existing'; readonly volid: string };

/** A desired disk or network interface, with its configuration key resolved. */
export interface DesiredDevice {
  /** `scsi0`, `net0`, `mp0`, … */
  readonly key: string;
  /** Value for a device that does not exist yet. */
  readonly value: string;
  /** The backing volume; `null` for network interfaces and when only options are given. */
  readonly source: VolumeSource | null;
  /** Options other than the volume. */
  readonly options: string;
  /** Payload fields that have no effect on `value`. */
  readonly ignored: readonly string[];
}

/** Fields that identify a device or give its value or volume, as opposed to its options. */
const reservedFields = new Set(['key', 'name', 'slot', 'value', 'config', 'storage', 'size', 'size_gib']);

/**
 * Resolves the devices of a payload. An entry with `storage` and `size` becomes `storage:GiB`, Proxmox's syntax for a
 * new volume.
 *
 * @param prefix the key prefix for entries that are numbered by position
 * @param defaultStorage the storage for disks that specify none
 */
export function desiredDevices(
  entries: readonly DevicePayload[],
  prefix: 'scsi' | 'mp' | 'net',
  defaultStorage: string | null,
): DesiredDevice[] {
  return entries.map((entry, index) => {
    const key =
      readNonEmptyText(entry.key) ??
      readNonEmptyText(entry.slot) ??
      deviceName(readNonEmptyText(entry.name)) ??
      `${prefix}${index}`;
    const valueField = (prefix === 'scsi' ? ['value', 'config', 'iso'] : ['value', 'config']).find(
      (name) => readNonEmptyText(entry[name]) !== null,
    );
    const explicitValue =
      valueField === undefined ? null : `${entry[valueField]}${valueField === 'iso' ? ',media=cdrom' : ''}`;
    const isNamed =
      deviceName(readNonEmptyText(entry.name)) !== null &&
      entry.key === undefined &&
      entry.slot === undefined;
    const isOption = (name: string): boolean =>
      (!reservedFields.has(name) && name !== 'import_from') ||
      (name === 'name' && !isNamed && prefix === 'net');
    const pairs = Object.entries(entry)
      .filter(([name]) => isOption(name))
      .map(([name, value]) => `${name}=${optionToText(name, value)}`);
    const names = Object.keys(entry);
    // The fields that identify the device. Only the first one is used.
    const identifyingFields = names.filter(
      (name) => name === 'key' || name === 'slot' || (name === 'name' && !isOption(name)),
    );
    if (explicitValue !== null || prefix === 'net') {
      const value = explicitValue ?? pairs.join(',');
      return {
        key,
        value,
        source: prefix === 'net' ? null : sourceOf(value),
        options: value,
        ignored: [
          ...identifyingFields.slice(1),
          ...names.filter(
            (name) =>
              !identifyingFields.includes(name) &&
              name !== valueField &&
              (explicitValue !== null || !isOption(name)),
          ),
        ],
      };
    }
    const storage = readNonEmptyText(entry.storage);
    const size = entry.size_gib ?? entry.size;
    const options = pairs.join(',');
    const sourceInOptions = sourceOf(options);
    const image = prefix === 'scsi' && !isFirmwareDisk(key) ? entry.import_from : undefined;
    const isNew =
      storage !== null ||
      size !== undefined ||
      image !== undefined ||
      (isFirmwareDisk(key) && defaultStorage !== null);
    if (sourceInOptions !== null || !isNew)
      return {
        key,
        value: options,
        source: sourceInOptions,
        options,
        ignored: [
          ...identifyingFields.slice(1),
          ...names.filter((name) => /^(storage|size|size_gib|value|config|import_from)$/.test(name)),
        ],
      };
    const targetStorage = storage ?? defaultStorage;
    const sizeGib = parseGib(size);
    const volumeSpec = `${targetStorage ?? ''}:${image === undefined ? (sizeGib ?? Number(isFirmwareDisk(key))) : `0,import-from=${image}`}`;
    return {
      key,
      value: pairs.length === 0 ? volumeSpec : `${volumeSpec},${options}`,
      source: {
        kind: 'new',
        storage: targetStorage,
        isDefault: storage === null,
        sizeGib,
        ...(image !== undefined && { image }),
      },
      options,
      ignored: [
        ...identifyingFields.slice(1),
        ...names.filter(
          (name) => name === 'value' || name === 'config' || (name === 'import_from' && image === undefined),
        ),
        ...(entry.size_gib !== undefined && entry.size !== undefined ? ['size'] : []),
      ],
    };
  });
}

/** Proxmox uses `on` and `ignore` for `discard`, and 1 and 0 for other flags. */
function optionToText(name: string, value: unknown): string {
  if (typeof value !== 'boolean') return String(value);
  if (name === 'discard') return value ? 'on' : 'ignore';
  return String(Number(value));
}

/** Returns whether a key holds an EFI disk or a TPM state, whose size Proxmox chooses. */
export function isFirmwareDisk(key: string): boolean {
  return key === 'efidisk0' || key === 'tpmstate0';
}

/** Returns the image that a new disk is imported from. */
export function importedImage({ source }: Pick<DesiredDevice, 'source'>): string | undefined {
  return source?.kind === 'new' ? source.image : undefined;
}

/** Parses the volume from a disk's value; `null` when it has none. */
export function sourceOf(value: string): VolumeSource | null {
  const properties = parsePropertyString(value);
  const { pairs } = properties;
  const volid = volumeOf(properties);
  if (volid === '') return null;
  if (volid === 'none' && pairs.get('media') === 'cdrom') return { kind: 'empty' };
  const [, storage, rest] = /^([A-Za-z0-9][A-Za-z0-9._-]*):(\S+)$/.exec(volid) ?? [];
  if (storage === undefined || rest === undefined) return { kind: 'existing', volid };
  if (rest === 'cloudinit') return { kind: 'cloudinit', storage };
  if (/^\d+(\.\d+)?$/.test(rest)) return { kind: 'new', storage, isDefault: false, sizeGib: parseGib(rest) };
  return rest.startsWith('iso/') && pairs.get('media') === 'cdrom'
    ? { kind: 'image', volid }
    : { kind: 'existing', volid };
}

function deviceName(name: string | null): string | null {
  return isNumberedBus(/^([a-z]+)\d+$/.exec(name ?? '')?.[1] ?? '') ? name : null;
}

/** Parses a size in a document, such as `32`, `"32"`, `"32G"` or `"1T"`, to GiB. */
export function parseGib(value: unknown): number | null {
  if (typeof value === 'number') return Number.isFinite(value) && value > 0 ? value : null;
  const match = /^(\d+(?:\.\d+)?)\s*([KMGT]?)(?:i?B)?$/i.exec(typeof value === 'string' ? value : '');
  if (match === null) return null;
  const unitBytes = parseSize(`1${match[2]?.toUpperCase() || 'G'}`) ?? 0;
  const amount = (Number(match[1]) * unitBytes) / 1024 ** 3;
  return amount > 0 ? amount : null;
}
