import { formatBytes, plural } from '../../base/format.ts';
import type { GuestSnapshot } from '../../contract/intent/deletionRequest.ts';

/** Disks and mount points of a guest; drives for images to install from hold nothing of it. */
export function disksOf({ config }: GuestSnapshot): [key: string, value: string][] {
  return Object.entries(config).filter(
    ([key, value]) =>
      /^(scsi|sata|ide|virtio|mp)\d+$|^rootfs$/.test(key) && !/media=cdrom|^none\b/.test(value),
  );
}

/** "4 disks, 220 GiB"; disks whose size is not in their line are not in the sum. */
export function disksText(disks: readonly [key: string, value: string][]): string {
  const sizes = disks.map(([, value]) => sizeOf(value));
  const known = sizes.filter((size) => size !== null);
  const sum = known.reduce((total, size) => total + size, 0);
  const least = known.length < sizes.length ? 'at least ' : '';
  return known.length === 0
    ? plural(disks.length, 'disk')
    : `${plural(disks.length, 'disk')}, ${least}${formatBytes(sum)}`;
}

/** Bytes of `…,size=32G`, as Proxmox writes them. */
function sizeOf(value: string): number | null {
  const [, number, unit = ''] = /(?:^|,)size=(\d+(?:\.\d+)?)([KMGT]?)(?:,|$)/.exec(value) ?? [];
  return number === undefined ? null : Number(number) * 1024 ** ['', 'K', 'M', 'G', 'T'].indexOf(unit);
}
