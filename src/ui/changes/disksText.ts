import { formatBytes } from '../../base/format.ts';
import type { GuestSnapshot } from '../../contract/intent/approvalRequest.ts';
import { changeTextMessages } from './changeTextMessages.ts';

/** Summarizes the number and total size of a guest's disks. */

/** Returns the disks, mount points and unused disks of a guest. CD-ROM drives hold no guest data and are excluded. */
export function disksOf({ config }: GuestSnapshot): [key: string, value: string][] {
  return Object.entries(config).filter(
    ([key, value]) =>
      /^(scsi|sata|ide|virtio|mp|unused)\d+$|^rootfs$/.test(key) && !/media=cdrom|^none\b/.test(value),
  );
}

/** Formats the number and total size of disks: "4 disks, 220 GiB". Disks without a `size` option are not in the total. */
export function disksText(disks: readonly [key: string, value: string][]): string {
  const sizes = disks.map(([, value]) => parseDiskSizeBytes(value));
  const known = sizes.filter((size) => size !== null);
  const sum = known.reduce((total, size) => total + size, 0);
  const count = disks.length;
  if (known.length === 0) return changeTextMessages.disks({ count });
  const format =
    known.length < count ? changeTextMessages.disksWithMinSize : changeTextMessages.disksWithSize;
  return format({ count, size: formatBytes(sum) });
}

/** Parses the `size=32G` option of a disk into bytes. */
export function parseDiskSizeBytes(value: string): number | null {
  const [, number, unit = ''] = /(?:^|,)size=(\d+(?:\.\d+)?)([KMGT]?)(?:,|$)/.exec(value) ?? [];
  return number === undefined ? null : Number(number) * 1024 ** ['', 'K', 'M', 'G', 'T'].indexOf(unit);
}
