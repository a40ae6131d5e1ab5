import type { Clock } from '../../../base/clock.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { GuestBackups } from '../../../contract/model/guests/guestFacts.ts';
import type { GuestCoverage } from '../../../contract/model/storage/backupCoverage.ts';
import { hasCorruptBackup, hasUsableBackup } from '../../../domain/states/backupStates.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import type { BackupListing } from '../backups/backupListing.ts';
import { listingsByVmid } from '../backups/backupListing.ts';
import type { JudgedBackup } from '../backups/judgeBackups.ts';
import type { StraySeries } from '../backups/ownership.ts';
import { findSeries } from '../backups/seriesIndex.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { readStorageBackups } from './backups.ts';

/** Reads the newest backups of one guest. */

/** How many of a guest's newest backups are returned. */
const backupLimit = 100;

/** The timeout is long because a backup server scans all its backups to list those of one guest. */
const timeoutMs = 12_000;

/**
 * Reads the newest backups of a guest. Never rejects. If a storage cannot be read, the result is marked as
 * incomplete.
 *
 * @param former the guest's series under its former VMIDs.
 */
export async function readGuestBackups(
  { get }: ClusterApiClient,
  { nodes }: Pick<FleetRecords, 'nodes'>,
  vmid: number,
  clock: Clock,
  judge: (listings: readonly BackupListing[]) => Promise<JudgedBackup[]>,
  former: readonly StraySeries[] = [],
): Promise<GuestBackups> {
  const read: PveGet = (path) => get(path, timeoutMs);
  const storages = await orNull(pveApi.storages.readAll(read));
  const vmids = [...new Set([vmid, ...former.map((series) => series.vmid)])];
  const lists =
    storages === null
      ? []
      : await Promise.all(vmids.map((each) => readStorageBackups(storages, nodes, read, each)));
  const [found, ...earlier] = lists;
  const own = found?.listings.flatMap((listing) => listingsByVmid(listing).get(vmid) ?? []);
  const moved = earlier
    .flatMap((list) => list?.listings ?? [])
    .map((listing) => ({
      ...listing,
      volumes: listing.volumes.filter((volume) => findSeries(former, volume)),
    }))
    .filter(({ volumes }) => volumes.length > 0);
  const judged = own && (await judge([...own, ...moved]));
  const guestBackups = judged
    ?.map(({ storage, volume, verdict, unproven }) => ({
      storage,
      volume: volume.volid,
      takenAtSeconds: volume.ctime,
      sizeBytes: volume.size,
      verification: volume.verification?.state ?? null,
      verdict,
      ...(unproven && { unproven }),
      ...(findSeries(former, volume) && { hasFormerVmid: true }),
    }))
    .sort((a, b) => (b.takenAtSeconds ?? 0) - (a.takenAtSeconds ?? 0));
  return {
    serverTimeMs: clock.now(),
    backups: guestBackups?.slice(0, backupLimit) ?? null,
    count: guestBackups?.length ?? null,
    hasAllBackups: lists.length > 0 && lists.every((list) => list?.hasAllBackups),
    isHidden: found?.isHidden ?? false,
  };
}

/** Whether a guest's current backups give another result than the cached content of the storages. */
export function contradictsCoverage(
  { backups, hasAllBackups }: GuestBackups,
  coverage: GuestCoverage | undefined,
): boolean {
  if (backups === null || coverage === undefined) return false;
  if (backups[0]?.verdict === 'damaged' && !hasCorruptBackup(coverage)) return true;
  const newest = backups.find(({ verdict }) => verdict === 'usable');
  // A node that has failed no longer reports the task of its last backup.
  if ((newest?.takenAtSeconds ?? 0) * 1000 > (coverage.usableMs ?? Number.POSITIVE_INFINITY)) return true;
  const isUsable = newest !== undefined;
  return (isUsable || hasAllBackups === true) && hasUsableBackup(coverage) === !isUsable;
}
