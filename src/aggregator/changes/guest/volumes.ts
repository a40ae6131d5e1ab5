import { parsePropertyString } from '../../../pve/propertyString.ts';
import { isDiskKey } from './deviceRules.ts';

/** A disk of a guest and the volume it lies in, as `local-lvm:vm-105-disk-0`. */
export interface GuestVolume {
  readonly key: string;
  readonly volid: string;
}

/** The volumes of a guest by its configuration. What is mounted from the node, and images to install from, belong to nobody. */
export function volumesOf(kind: 'qemu' | 'lxc', config: Readonly<Record<string, string>>): GuestVolume[] {
  return Object.entries(config).flatMap(([key, value]) => {
    const { head, pairs } = parsePropertyString(value);
    const volid = head ?? pairs.get('file') ?? pairs.get('volume') ?? '';
    const isDisk = isDiskKey(kind, key) || /^unused\d+$/.test(key);
    return isDisk && /^[^/:]+:/.test(volid) && pairs.get('media') !== 'cdrom' ? [{ key, volid }] : [];
  });
}

/** The storage that a volume lies on. */
export function storageOf({ volid }: GuestVolume): string {
  return volid.slice(0, volid.indexOf(':'));
}
