import type { NodeEvidence } from './siteEvidence.ts';

/** Finds the physical disk behind the name under which a pool or a guest uses a device. */

type Device = NodeEvidence['devices'][number];

/** Boot partitions are smaller. */
const minPoolDeviceBytes = 2 * 1024 ** 3;

/** Returns the path of the disk that contains a device, or `null` if no single disk matches its name. */
export function findDisk(name: string, devices: readonly Device[]): string | null {
  const wholeDisk = name.replace(/-part\d+$/, '');
  const exact = devices.find(({ path, link }) => path === name || link === wholeDisk);
  if (exact !== undefined) return exact.disk;
  const [disk = null, other] = new Set(
    devices.filter((device) => isOtherLinkOf(device, wholeDisk)).map((device) => device.disk),
  );
  return other === undefined ? disk : null;
}

/** A disk has several links in `/dev/disk/by-id`, and Proxmox reports only one. The others end in its WWN or serial number. */
function isOtherLinkOf({ link, wwn, serial }: Device, name: string): boolean {
  // NVMe links may add a namespace, and USB links a LUN.
  const withoutUnit = (text: string): string => text.replace(/(?:_\d{1,2}|-\d+:\d+)$/, '');
  const base = withoutUnit(name);
  const endings = [wwn?.replace(/^0x/, ''), serial && `_${serial}`];
  return (link !== null && withoutUnit(link) === base) || endings.some((end) => !!end && base.endsWith(end));
}

/** Returns the disks that may hold a device of unknown location, such as an encrypted one: those with unexplained space. */
export function possibleDisks({ devices, zfsPools, volumeGroups }: NodeEvidence): string[] {
  const members = [...zfsPools, ...volumeGroups].flatMap((pool) => pool.devices);
  const isPoolMember = ({ path, disk }: Device): boolean =>
    members.some(
      (name) =>
        name === path ||
        (findDisk(name, devices) === disk && /-part(\d+)$/.exec(name)?.[1] === /\d+$/.exec(path)?.[0]),
    );
  const hasPartitions = ({ path }: Device): boolean =>
    devices.some((other) => other.disk === path && other.path !== path);
  const unexplained = devices.filter(
    (device) =>
      !device.isMounted &&
      (device.sizeBytes ?? minPoolDeviceBytes) >= minPoolDeviceBytes &&
      !hasPartitions(device) &&
      !isPoolMember(device),
  );
  return [...new Set(unexplained.map(({ disk }) => disk))];
}
