import { parsePropertyString } from '../../../base/propertyString.ts';
import { isDiskKey } from './deviceRules.ts';

/** Extracts the disk volumes from a guest's configuration. */

/** A guest's disk and its volume, such as `local-lvm:vm-105-disk-0`. */
export interface GuestVolume {
  readonly key: string;
  readonly volid: string;
}

/**
 * Returns the volumes in a guest's configuration. Bind mounts and ISO images are excluded, because the guest does not
 * own them.
 */
export function volumesOf(kind: 'qemu' | 'lxc', config: Readonly<Record<string, string>>): GuestVolume[] {
  return Object.entries(config).flatMap(([key, value]) => {
    const { head, pairs } = parsePropertyString(value);
    const volid = head ?? pairs.get('file') ?? pairs.get('volume') ?? '';
    const isDisk = isDiskKey(kind, key) || /^unused\d+$/.test(key);
    return isDisk && /^[^/:]+:/.test(volid) && pairs.get('media') !== 'cdrom' ? [{ key, volid }] : [];
  });
}

/** Returns the format that a VM disk needs for snapshots on a storage; `null` if the storage type has no such choice. */
export function snapshotFormat(storageType: string | null | undefined): 'qcow2' | null {
  return ['dir', 'nfs', 'cifs', 'glusterfs'].includes(storageType ?? '') ? 'qcow2' : null;
}

/** Returns the storage of a volume. */
export function storageOf({ volid }: GuestVolume): string {
  return volid.slice(0, volid.indexOf(':'));
}
