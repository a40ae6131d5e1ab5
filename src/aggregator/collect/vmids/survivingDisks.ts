import { holdsGuestData, isOnStorage } from '../../../base/guestDisk.ts';
import type { GuestAddress } from '../../../pve/api/paths.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../pve/api/reader.ts';
import { parseGuestConfig } from '../../../pve/guestConfig.ts';
import { type ContinuityProof, listLagSeconds } from './vmidLedger.ts';
import { hasGapAround, type Period, periodAt, type VmidTimeline } from './vmidTimeline.ts';

/**
 * Proves by the age of its disks that a guest has outlived a break. A volume's `ctime` is its creation on LVM, and its
 * last change in a directory, so a late one proves nothing. ZFS and Ceph report none.
 */

/** Whether the guest that has a VMID may have been put together around the disks of an earlier one. */
export function mayHaveOlderDisks(timeline: VmidTimeline): boolean {
  const { start, line, fromSeconds } = periodAt(timeline);
  if (start === null || line.sinceSeconds !== fromSeconds || line.start === 'cloned' || line.start === null)
    return false;
  return line.start === 'appeared' || timeline.periods.some(hasLostGuest);
}

function hasLostGuest({ end, isVacant }: Period): boolean {
  return !isVacant && (end?.type === 'vanished' || end?.type === 'reinstalled');
}

/**
 * Returns the proof if all disks of the guest that has a VMID are from one earlier period.
 *
 * @param disksSeconds the `ctime` of each disk.
 */
export function findDiskProof(
  timeline: VmidTimeline,
  disksSeconds: readonly (number | null)[],
  atSeconds: number,
): ContinuityProof | null {
  const current = periodAt(timeline);
  // A task creates a guest's disk within the second in which it starts.
  const sinceSeconds = Math.max(...disksSeconds.map((seconds) => seconds ?? Number.POSITIVE_INFINITY)) + 0.5;
  const earlier = periodAt(timeline, sinceSeconds);
  if (!mayHaveOlderDisks(timeline) || disksSeconds.length === 0 || earlier === current || earlier.isVacant)
    return null;
  // Scripts allocate a disk just before they create its guest, and a clone does so before it is listed.
  const isOlder =
    hasLostGuest(earlier) ||
    (current.line.start === 'appeared' && sinceSeconds < earlier.untilSeconds - listLagSeconds);
  const { guest: last, seenSeconds = 0 } = earlier.end ?? {};
  const guest = hasGapAround(timeline, sinceSeconds, seenSeconds) ? undefined : last;
  return isOlder
    ? {
        by: 'disk',
        sinceSeconds,
        atSeconds: Math.max(atSeconds, current.fromSeconds + 1),
        ...(guest && { guest }),
      }
    : null;
}

/** Returns the `ctime` of each disk that backups include. Rejects with `HttpFailure`. */
export async function readDiskTimes(api: PveSource, guest: GuestAddress): Promise<(number | null)[]> {
  const { node, vmid } = guest;
  const { disks } = parseGuestConfig(await pveApi.guestConfig.read(api, { ...guest, current: 1 }));
  const saved = disks.filter(
    (disk) => holdsGuestData(disk) && isOnStorage(disk) && disk.role === 'data' && disk.isBackedUp,
  );
  const times = new Map<string, number | null>();
  // Only the VMID's own volumes are listed, so another guest's disk proves nothing.
  for (const storage of new Set(saved.flatMap((disk) => disk.storage ?? [])))
    for (const { volid, ctime } of await pveApi.storageContent.readAll(api, { node, storage, vmid }))
      times.set(volid, ctime);
  return saved.map(({ volume }) => times.get(volume) ?? null);
}
