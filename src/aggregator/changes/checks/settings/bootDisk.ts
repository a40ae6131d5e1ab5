import { parseDisks, sizeGibOf } from '../../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestKind } from '../../../../contract/intent/guestPayload.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import { mbToGib } from './normalizeNetBoxDiff.ts';

/** Determines which disk to resize when a change gives a size but no disk name. */

/**
 * Resolves `disk_gb` to a named disk: the first in the boot order, or the only one. Guessing `scsi0` would add an
 * empty disk to a guest that boots from another bus. `disk_total_mb` is the total of all disks; if it differs, it
 * applies to the only disk. Returns `null` when the disk is ambiguous.
 *
 * @param live the configuration of the guest, or of the template that it is cloned from
 */
export function withBootDisk(diff: ParsedDiff, live: Readonly<Record<string, string>>): ParsedDiff | null {
  const { disk_gb: desired, disk_total_mb: totalMb, ...payload } = diff.payload;
  if ((desired ?? totalMb) === undefined) return diff;
  // The mount points of a container do not include its root disk.
  if (
    payload.disks !== undefined &&
    (diff.kind === 'qemu' || desired === undefined || payload.disks.some(({ key }) => key === 'rootfs'))
  )
    return diff;
  const dataDisks = parseDisks(live).filter(({ role }) => role === 'data');
  const disks = dataDisks.map(({ key }) => key);
  const totalGib = dataDisks.reduce((sum, disk) => sum + (sizeGibOf(disk) ?? Number.NaN), 0);
  // An MB may be 1/1000 or 1/1024 of a GiB, NetBox rounds small disks up, and other tools count the 528 KiB of an EFI
  // disk as MiB. No real resize is smaller than these errors combined.
  const matchesTotal = (megabytes: number, toleranceMb: number): boolean =>
    [1000, 1024].some((factor) => Math.abs(megabytes - totalGib * factor) <= toleranceMb);
  const onlyDisk = disks.length === 1 ? disks[0] : undefined;
  if (totalMb !== undefined) {
    if (matchesTotal(totalMb, 600)) return { ...diff, payload };
    return onlyDisk === undefined ? null : withDiskSize(diff, payload, onlyDisk, mbToGib(totalMb));
  }
  // In an update, `disk_gb` may be the total in MB from NetBox. For a clone, 2048 means 2 TiB, not the template's 2
  // GiB.
  if (desired === undefined || (diff.op === 'update' && matchesTotal(desired, 1)))
    return { ...diff, payload };
  const key = bootDiskOf(diff.kind, live);
  return key === undefined ? null : withDiskSize(diff, payload, key, desired);
}

/** Returns the disk that a guest boots from: the first in the boot order, or the only one. */
export function bootDiskOf(kind: GuestKind, config: GuestConfigValues): string | undefined {
  if (kind === 'lxc') return 'rootfs';
  const disks = parseDisks(config).flatMap(({ key, role }) => (role === 'data' ? key : []));
  const order = bootOrderOf(config) ?? [config.bootdisk ?? ''];
  return order.find((key) => disks.includes(key)) ?? (disks.length === 1 ? disks[0] : undefined);
}

/** Returns a VM's boot devices; `null` if it has no order or one in the legacy syntax. */
export function bootOrderOf({ boot = '' }: Readonly<Record<string, string>>): string[] | null {
  return parsePropertyString(boot).pairs.get('order')?.split(';') ?? null;
}

function withDiskSize(
  diff: ParsedDiff,
  payload: ParsedDiff['payload'],
  key: string,
  sizeGib: number,
): ParsedDiff {
  return { ...diff, payload: { ...payload, disks: [...(payload.disks ?? []), { key, size_gib: sizeGib }] } };
}
