import { type GuestDisk, holdsGuestData, parseDisk, volumesOf } from '../../../base/guestDisk.ts';
import type { ConfigLogLine } from '../../../pve/configLog.ts';
import type { TrackedSettings } from '../guestConfigs/pendingChanges.ts';

/** Notices new disks. Proxmox reuses the name of a deleted volume, so a replaced disk looks like the old one. */

type Settings = Readonly<Record<string, string>>;

/**
 * Returns {@link TrackedSettings.newVolumes} after a change.
 *
 * @param lines the log lines since the last read, oldest first
 * @param lastReadMs when the guest last had the settings `before`
 */
export function findNewVolumes(
  before: TrackedSettings | null,
  after: Omit<TrackedSettings, 'newVolumes'>,
  lines: readonly ConfigLogLine[],
  lastReadMs: number | null,
): TrackedSettings['newVolumes'] {
  const oldDisks = before === null ? [] : disksOf(before);
  // A rollback or a restore brings back disks that backups contain.
  const isComparable = before !== null && before.settings.vmgenid === after.settings.vmgenid;
  const inheritedTime = ({ key, volume, role }: GuestDisk): number | null | undefined => {
    // A moved disk keeps its key, and a reattached one its volume.
    const old =
      oldDisks.find((disk) => disk.volume === volume) ??
      oldDisks.find((disk) => disk.key === key && role !== 'unused');
    if (old !== undefined) return before?.newVolumes[old.volume];
    return isComparable ? lastReadMs : null;
  };
  return Object.fromEntries(
    disksOf(after).flatMap((disk) => {
      const atMs = findAllocation(disk, before?.settings, lines) ?? inheritedTime(disk);
      return atMs == null ? [] : [[disk.volume, atMs]];
    }),
  );
}

function disksOf({ settings, active }: Omit<TrackedSettings, 'newVolumes'>): GuestDisk[] {
  return [...volumesOf(settings), ...volumesOf(active)].filter(
    (disk) => holdsGuestData(disk) || disk.role === 'unused',
  );
}

/** Proxmox logs a request before it applies it, so an allocation counts only if the old disk has left its key. */
function findAllocation(
  { key, volume, sizeBytes }: GuestDisk,
  before: Settings | undefined,
  lines: readonly ConfigLogLine[],
): number | null {
  let isVacated = before !== undefined && parseDisk(key, before[key] ?? '').volume !== volume;
  let allocatedAtMs: number | null = null;
  for (const { atMs, settings } of lines) {
    const value = settings.findLast((setting) => setting.key === key && !setting.isAmbiguous)?.value;
    if (value === null) {
      isVacated = true;
      allocatedAtMs = null;
    }
    const gib = /^[\w.-]+:([\d.]+)$/.exec(parseDisk(key, value ?? '').volume)?.[1];
    if (isVacated && gib !== undefined && (sizeBytes ?? 0) >= Math.floor(Number(gib)) * 1024 ** 3)
      allocatedAtMs = atMs;
  }
  return allocatedAtMs;
}
