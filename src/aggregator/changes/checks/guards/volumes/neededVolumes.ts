import type { Message } from '../../../../../base/messageCatalog.ts';
import type { PveVolume } from '../../../../../pve/storageRecords.ts';
import { countRemaining, findNeed } from '../backups/neededRules.ts';
import type { Ruling } from './diskRules.ts';
import type { StorageScan } from './storageScan.ts';

/** Applies the rule for needed backups to the deletion of a volume. Functions reject with `HttpFailure`. */

/** Returns why a volume is a backup that is still needed, or `null`. */
export async function findVolumeNeed(
  scan: StorageScan,
  backup: PveVolume,
  { holder }: Ruling,
): Promise<Message | null> {
  if (backup.content !== 'backup') return null;
  const approvedCount = scan.requested?.find(({ volume }) => volume === backup.volid)?.kept_count;
  return findNeed({
    ...holder,
    probe: scan.probe,
    backup,
    by: 'deletion',
    removed: requestedIds(scan),
    approvedCount,
  });
}

/** Returns how many backups the request of a scan leaves to the guest of one of its volumes, if that applies. */
export async function countKept(
  scan: StorageScan,
  { volid }: PveVolume,
  { holder }: Ruling,
): Promise<number | undefined> {
  const backups = scan.requested && (await holder?.readBackups?.());
  return backups && countRemaining(backups, volid, requestedIds(scan));
}

function requestedIds({ requested }: StorageScan): Set<string> {
  return new Set(requested?.map(({ volume }) => volume));
}
