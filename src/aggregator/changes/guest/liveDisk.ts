import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { parsePropertyString } from '../../../pve/propertyString.ts';
import { gib, sourceOf, type WantedDevice } from './devices.ts';

/** What becomes of a disk that exists. */
export interface LiveDiskWish {
  readonly findings: readonly PlanFinding[];
  /** Its new size, GiB; `null` when it keeps its size. */
  readonly growsToGib: number | null;
}

/** A disk that exists is neither moved, swapped nor made smaller; it grows, which Proxmox does while the guest runs, too. */
export function liveDiskWish(disk: WantedDevice, live: string): LiveDiskWish {
  const { head, pairs } = parsePropertyString(live);
  const finding = (code: string, message: string): LiveDiskWish => ({
    findings: [{ code, verdict: 'blocked', message: `${disk.key} ${message}`, field: 'disks' }],
    growsToGib: null,
  });
  const unchanged: LiveDiskWish = { findings: [], growsToGib: null };
  const notMoved = (now: string, wish: string, verb: string): LiveDiskWish =>
    finding(
      'disk_move_not_offered',
      `${now}; ${verb} it to ${wish} is not offered here. Do that in Proxmox, then plan again.`,
    );
  const sized = parsePropertyString(disk.options).pairs.get('size');
  if (sized !== undefined && sized !== pairs.get('size'))
    return finding(
      'disk_size_misplaced',
      `has size=${sized} among its options. Write size_gib to make it larger.`,
    );
  const format = parsePropertyString(disk.options).pairs.get('format');
  const formatNow = /\.(qcow2|vmdk)$/.exec(head ?? '')?.[1] ?? 'raw';
  if (format !== undefined && format !== formatNow)
    return finding(
      'disk_format_fixed',
      `has the format ${formatNow}, which changes only when the disk is moved. Do that in Proxmox, or leave format out.`,
    );
  const { source } = disk;
  if (source === null) return unchanged;
  const storage = head?.split(':', 1)[0] ?? null;
  switch (source.kind) {
    case 'new': {
      if (source.storage !== null && !source.isDefault && source.storage !== storage)
        return notMoved(`lies on ${storage ?? 'no storage'}`, source.storage, 'moving');
      const size = gib(pairs.get('size'));
      if (source.sizeGib === null || source.sizeGib === size) return unchanged;
      if (size === null)
        return finding('disk_size_unknown', 'has a size that was not reported, so it cannot be compared.');
      if (isFixed(disk.key, live))
        return finding('disk_size_fixed', 'has a size that Proxmox sets. Leave it out.');
      if (formatNow === 'vmdk')
        return finding(
          'disk_format_fixed',
          'has the format vmdk, which Proxmox does not make larger. Move it to another format there first.',
        );
      return source.sizeGib > size
        ? { findings: [], growsToGib: source.sizeGib }
        : finding(
            'disk_cannot_shrink',
            `has ${size} GiB, and Proxmox makes no disk smaller. Write ${size} or more, or leave it out.`,
          );
    }
    case 'cloudinit':
      return head !== null && storage === source.storage && /cloudinit/.test(head)
        ? unchanged
        : notMoved(`holds ${head ?? 'nothing'}`, 'a cloud-init drive', 'changing');
    case 'empty':
      return sourceOf(live)?.kind === 'empty'
        ? unchanged
        : notMoved(`holds ${head ?? 'nothing'}`, 'an empty drive', 'changing');
    case 'image':
    case 'existing':
      return source.volid === head
        ? unchanged
        : notMoved(`holds ${head ?? 'nothing'}`, source.volid, 'changing');
  }
}

/**
 * Options that change something of a disk that exists. Its volume stays, so that naming it changes nothing, and its format is not kept
 * among the options: the name of the volume says it.
 */
export function changingOptions(options: string): string {
  return options
    .split(',')
    .filter((part) => !/^(?:format|file|volume)=/.test(part))
    .join(',');
}

function isFixed(key: string, live: string): boolean {
  return /^(?:efidisk|tpmstate)/.test(key) || /media=cdrom|cloudinit/.test(live);
}
