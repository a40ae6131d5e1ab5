import { isCdrom, parseDisk } from '../world/guestDisks.ts';
import { parseOptions } from '../world/propertyString.ts';
import { splitList } from './formats.ts';

/** Parses, formats and generates a VM's boot order. */

/** Returns the devices of a `boot` value. The legacy format, such as `cdn`, has none. */
export function parseBootOrder(boot = ''): string[] {
  return splitList(parseOptions(boot, 'legacy').get('order'));
}

/** Formats a `boot` value. Proxmox reads an empty one back as a space. */
export function formatBootOrder(devices: readonly string[]): string {
  return devices.length === 0 ? ' ' : `order=${devices.join(';')}`;
}

/** Returns a new VM's first disk, first CD drive (which can be the cloud-init drive) and first NIC. */
export function defaultBootOrder(config: ReadonlyMap<string, string>): string[] {
  const devicesOn = (bus: string): string[] =>
    Array.from({ length: 32 }, (_, index) => `${bus}${index}`).filter((key) => config.has(key));
  const isCdDrive = (key: string): boolean => isCdrom(parseDisk('qemu', config.get(key) ?? ''));
  const drives = ['ide', 'scsi', 'virtio', 'sata'].flatMap(devicesOn);
  return [drives.find((key) => !isCdDrive(key)), drives.find(isCdDrive), devicesOn('net')[0]].filter(
    (key) => key !== undefined,
  );
}
