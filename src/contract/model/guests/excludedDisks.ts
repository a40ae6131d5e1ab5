import { parsePropertyString } from '../../../base/propertyString.ts';

/** Finds the disks and mount points of a guest that backups omit. */

/** A disk or mount point that `vzdump` omits. */
export interface ExcludedDisk {
  /** `scsi1`, `mp0`. */
  readonly key: string;
  readonly volume: string;
}

const trueValues: ReadonlySet<string> = new Set(['1', 'on', 'yes', 'true']);

/**
 * Finds the disks in a guest's configuration that backups omit. A VM's disks are included unless they have `backup=0`.
 * A container's mount points are included only with `backup=1`, and never if they are host paths.
 */
export function findExcludedDisks(
  kind: 'qemu' | 'lxc',
  config: Readonly<Record<string, unknown>>,
): ExcludedDisk[] {
  const diskKey = kind === 'qemu' ? /^(?:ide|sata|scsi|virtio)\d+$/ : /^mp\d+$/;
  return Object.entries(config)
    .flatMap(([key, value]) => {
      if (!diskKey.test(key) || typeof value !== 'string') return [];
      const { head, pairs } = parsePropertyString(value);
      const volume = head ?? pairs.get('file') ?? pairs.get('volume') ?? '';
      const isEnabled = trueValues.has((pairs.get('backup') ?? (kind === 'qemu' ? '1' : '0')).toLowerCase());
      const isIncluded = isEnabled && !(kind === 'lxc' && volume.startsWith('/'));
      return isIncluded || pairs.get('media') === 'cdrom' ? [] : [{ key, volume }];
    })
    .sort((a, b) => a.key.localeCompare(b.key, 'en', { numeric: true }));
}
