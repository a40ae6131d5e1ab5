import { hourMs, minuteMs } from '../../../base/units.ts';
import type { EvidenceRead } from './startEvidence.ts';

/** Decides how long monitoring reuses a list before it reads it again. */

const intervalsMs = {
  disks: 10 * minuteMs,
  onlyBridge: 30 * minuteMs,
  sleeping: 6 * hourMs,
  retry: minuteMs,
};
/** Each node has its own lists, so a larger cluster reads them less often. */
const listIntervalsMs = { perNode: 30_000, min: 90_000, max: 5 * minuteMs };
/** The shortest interval, for the data behind a new obstacle or a prediction. */
export const recheckMs = 30_000;
/** A listing occupies one of the node's three API workers, so a slow one is repeated less often. */
const durationFactor = 100;

/**
 * Returns the maximum age of a read.
 *
 * @param obstacleAgeMs for how long the read has shown an obstacle. A repair is likeliest soon after the alarm.
 */
export function maxAgeOf(
  { listing, isOnlyBridge, durationMs, hasFailed }: EvidenceRead,
  nodeCount: number,
  obstacleAgeMs?: number,
): number {
  const { perNode, min, max } = listIntervalsMs;
  const listMs = Math.min(max, Math.max(min, nodeCount * perNode));
  let maxAgeMs = listing === undefined || isListOfFiles(listing) ? listMs : intervalsMs.disks;
  // A node that loses its only bridge loses its own network too.
  if (isOnlyBridge === true) maxAgeMs = intervalsMs.onlyBridge;
  if (maySleep(listing)) maxAgeMs = hasFailed ? intervalsMs.disks : intervalsMs.sleeping;
  else if (hasFailed) maxAgeMs = intervalsMs.retry;
  if (obstacleAgeMs !== undefined) maxAgeMs = Math.min(maxAgeMs, Math.max(recheckMs, obstacleAgeMs / 20));
  if (listing === undefined) return maxAgeMs;
  return Math.max(maxAgeMs, Math.min(intervalsMs.sleeping, durationFactor * (durationMs ?? 0)));
}

/** Returns whether a read lists images or scripts, which is cheap. */
export function isListOfFiles(listing: EvidenceRead['listing']): boolean {
  return listing?.content === 'iso' || listing?.content === 'snippets';
}

/** Returns whether a read may wake a disk. A system disk never sleeps, and Proxmox queries LVM and network storages every 10s. */
export function maySleep(listing: EvidenceRead['listing']): boolean {
  if (listing === undefined) return false;
  const { storage, type, shared } = listing.storage;
  return (
    shared !== true && !['local', 'local-zfs', 'local-btrfs'].includes(storage) && !type?.startsWith('lvm')
  );
}
