import { cdMedium } from '../../../../base/cdDrive.ts';
import { parseDisk, sizeGibOf } from '../../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { type DesiredDevice, isFirmwareDisk, sourceOf } from '../../execution/guestCalls/devices.ts';
import { guestSettingMessages } from '../../execution/guestCalls/guestSettingMessages.ts';
import type { CheckResult } from '../findings/checkResult.ts';

/** Checks requested changes to an existing disk. */

/** The planned change to an existing disk. */
export interface DiskChangePlan {
  readonly findings: readonly CheckResult[];
  /** The new size in GiB; `null` when the size is unchanged. */
  readonly newSizeGib: number | null;
}

/**
 * Plans the change to an existing disk. It can be enlarged, even while the guest runs, but not moved, replaced or
 * shrunk.
 */
export function planDiskChange(disk: DesiredDevice, live: string): DiskChangePlan {
  const current = parseDisk(disk.key, live);
  const { volume, storage, role, options: pairs } = current;
  const finding = (code: string, message: string): DiskChangePlan => ({
    findings: [{ code, verdict: 'blocked', message, field: 'disks' }],
    newSizeGib: null,
  });
  const unchanged: DiskChangePlan = { findings: [], newSizeGib: null };
  const replacementBlocked = (target: string): DiskChangePlan =>
    finding(
      reasonCodes.diskMoveUnsupported,
      guestSettingMessages.replaceUnsupported({
        disk: disk.key,
        volume: volume || guestSettingMessages.noVolume(),
        target,
      }),
    );
  const sizeOption = parsePropertyString(disk.options).pairs.get('size');
  if (sizeOption !== undefined && sizeOption !== pairs.get('size'))
    return finding(
      'disk_size_misplaced',
      guestSettingMessages.sizeOptionNotAllowed({ disk: disk.key, size: sizeOption }),
    );
  const format = parsePropertyString(disk.options).pairs.get('format');
  const currentFormat = current.format ?? 'raw';
  if (format !== undefined && format !== currentFormat)
    return finding(
      reasonCodes.diskFormatUnsupported,
      guestSettingMessages.formatNotChangeable({ disk: disk.key, format: currentFormat }),
    );
  const media = parsePropertyString(disk.options).pairs.get('media');
  if (media !== undefined && media !== (pairs.get('media') ?? 'disk'))
    return replacementBlocked(
      media === 'cdrom' ? guestSettingMessages.cdDrive() : guestSettingMessages.hardDisk(),
    );
  const { source } = disk;
  if (source === null) return unchanged;

  switch (source.kind) {
    case 'new': {
      if (source.storage !== null && !source.isDefault && source.storage !== storage)
        return finding(
          reasonCodes.diskMoveUnsupported,
          guestSettingMessages.moveUnsupported({
            disk: disk.key,
            storage: storage ?? guestSettingMessages.noStorage(),
            target: source.storage,
          }),
        );
      // Proxmox ignores this size when it adds the disk, and the same entry must still apply afterward.
      if (isFirmwareDisk(disk.key) && source.storage !== null) return unchanged;
      const size = sizeGibOf(current);
      if (source.sizeGib === null || (size !== null && hasSize(size, source.sizeGib))) return unchanged;
      if (size === null)
        return finding('disk_size_unknown', guestSettingMessages.sizeUnknown({ disk: disk.key }));
      if (role !== 'data')
        return finding(
          reasonCodes.diskNotResizable,
          guestSettingMessages.sizeNotConfigurable({ disk: disk.key }),
        );
      if (currentFormat === 'vmdk')
        return finding(
          reasonCodes.diskFormatUnsupported,
          guestSettingMessages.vmdkNotResizable({ disk: disk.key }),
        );
      // The size of an image is not known before it is imported.
      if (source.image !== undefined && source.sizeGib < size) return unchanged;
      return source.sizeGib > size
        ? { findings: [], newSizeGib: source.sizeGib }
        : finding('disk_cannot_shrink', guestSettingMessages.cannotShrink({ disk: disk.key, size }));
    }
    case 'cloudinit':
      return role === 'cloudInit' && storage === source.storage
        ? unchanged
        : replacementBlocked(guestSettingMessages.cloudInitDrive());
    case 'empty':
      return sourceOf(live)?.kind === 'empty'
        ? unchanged
        : replacementBlocked(guestSettingMessages.emptyDrive());
    case 'image':
    case 'existing':
      return source.volid === volume ? unchanged : replacementBlocked(source.volid);
  }
}

/** Returns whether a disk has a requested size. Proxmox cuts off fractions of a KiB, and LVM rounds up to 4 MiB. */
export function hasSize(actualGib: number, requestedGib: number): boolean {
  const excessMib = (actualGib - requestedGib) * 1024;
  return excessMib > -1 / 1024 && excessMib < 4;
}

/**
 * Returns the options that can change an existing disk. The volume cannot change, and the format is implied by the
 * volume's name.
 */
export function changeableOptions(options: string): string {
  return options
    .split(',')
    .filter((part) => !/^(?:format|file|volume)=/.test(part))
    .join(',');
}

/** Returns a CD/DVD drive with the requested medium and its other options. Any other device is returned unchanged. */
export function withMedium(live: string, { source }: DesiredDevice): string {
  const current = cdMedium(live);
  const medium = source?.kind === 'image' ? source.volid : source?.kind === 'empty' ? 'none' : current;
  return current === null || medium === current ? live : `${medium},${driveOptions(live)}`;
}

/** Returns whether two values of a CD/DVD drive differ at most in their medium. */
export function isMediumChange(before: string, after: string): boolean {
  return (
    cdMedium(before) !== null && cdMedium(after) !== null && driveOptions(before) === driveOptions(after)
  );
}

/** Omits `size`, which Proxmox derives from the medium. */
function driveOptions(drive: string): string {
  return drive
    .split(',')
    .filter((part) => part.includes('=') && !/^(?:file|volume|size)=/.test(part))
    .join(',');
}
