import type { ReadDiff } from '../../../contract/intent/diff.ts';
import { parsePropertyString } from '../../../pve/propertyString.ts';
import { gibOfMb } from '../netBoxWish.ts';
import { isDiskKey } from './deviceRules.ts';
import { gib } from './devices.ts';

/**
 * A change in which `disk_gb` names its disk: the first one of the boot order, or the only one. Guessing `scsi0` would add an
 * empty disk to a guest that boots from another bus. `disk_total_mb` is the sum of all disks: where it differs, the only disk is
 * meant. `null` when it is unclear which disk is.
 *
 * @param live the guest, or the template that it is cloned from
 */
export function withBootDisk(diff: ReadDiff, live: Readonly<Record<string, string>>): ReadDiff | null {
  const { disk_gb: wanted, disk_total_mb: totalMb, ...payload } = diff.payload;
  if ((wanted ?? totalMb) === undefined || payload.disks !== undefined) return diff;
  const disks = Object.keys(live).filter(
    (key) =>
      isDiskKey(diff.kind, key) && /^(scsi|virtio|ide|sata|rootfs|mp)/.test(key) && !isDrive(live[key] ?? ''),
  );
  const sizes = disks.map(
    (name) => gib(parsePropertyString(live[name] ?? '').pairs.get('size')) ?? Number.NaN,
  );
  const totalGib = sizes.reduce((sum, size) => sum + size, 0);
  // Megabytes are of 1000 or 1024, and small disks are rounded up in NetBox, where other software counts the 528 KiB of an EFI disk as
  // MiB. No disk grows by less than these together.
  const isSum = (megabytes: number, offMb: number): boolean =>
    [1000, 1024].some((factor) => Math.abs(megabytes - totalGib * factor) <= offMb);
  const only = disks.length === 1 ? disks[0] : undefined;
  if (totalMb !== undefined) {
    if (isSum(totalMb, 600)) return { ...diff, payload };
    return only === undefined ? null : sized(diff, payload, only, gibOfMb(totalMb));
  }
  // Who changes a guest by `disk_gb` may have the sum from NetBox; for a clone, 2048 is 2 TiB and not the 2 GiB of its template.
  if (wanted === undefined || (diff.op === 'update' && isSum(wanted, 1))) return { ...diff, payload };
  if (diff.kind === 'lxc') return sized(diff, payload, 'rootfs', wanted);
  const order = parsePropertyString(live.boot ?? '')
    .pairs.get('order')
    ?.split(';') ?? [live.bootdisk ?? ''];
  const key = order.find((name) => disks.includes(name)) ?? only;
  return key === undefined ? null : sized(diff, payload, key, wanted);
}

function sized(diff: ReadDiff, payload: ReadDiff['payload'], key: string, sizeGib: number): ReadDiff {
  return { ...diff, payload: { ...payload, disks: [{ key, size_gib: sizeGib }] } };
}

/** A drive for images or cloud-init data. */
function isDrive(value: string): boolean {
  return /media=cdrom|cloudinit/.test(value);
}
