import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import type { LatestBackup } from '../../../../contract/intent/approvalRequest.ts';
import { explainVerdict, isOwnBackup } from '../../../../domain/states/backupStates.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import type { PveGet } from '../../../../pve/api/reader.ts';
import { readIncludedMounts } from '../../../../pve/backupLog.ts';
import type { RawRow } from '../../../../pve/values.ts';
import { inspectBackups } from '../../../collect/backups/backupEvidence.ts';
import type { BackupListing } from '../../../collect/backups/backupListing.ts';
import { readBackupListing } from '../../../collect/backups/backupListing.ts';
import type { BackupEvidence, JudgedBackup } from '../../../collect/backups/judgeBackups.ts';
import { judgeListings } from '../../../collect/backups/judgeBackups.ts';
import { usableLocations } from '../../checks/restore/backupList.ts';
import { readSeriesIndex } from '../../facts/backupOwners/readSeriesIndex.ts';
import { readGuestEvidence } from '../../facts/backupOwners/readSubject.ts';
import type { StorageFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';

/** Finds the backup that an approver can rely on. */

const maxConcurrentReads = 16;

/** Finds the latest usable backup of a guest with these settings, on any backup storage. */
export async function readLastBackup(
  probe: ClusterProbe,
  guest: GuestAddress,
  config: RawRow,
): Promise<LatestBackup> {
  const { api } = probe;
  const facts = await probe.facts();
  const locations: StorageFacts[] = [];
  // Proxmox silently omits the storages and backups that such a token may not see.
  let isComplete = api.onlyMyGuests !== true;
  const candidates = facts.storages.filter(({ content }) => content.includes('backup'));
  for (const [storage, rows] of groupBy(candidates, (row) => row.storage)) {
    // The guest's own node is the last choice, because its backups matter most when it does not respond.
    const usable = usableLocations(facts, storage).sort(
      (a, b) => Number(a.node === guest.node) - Number(b.node === guest.node),
    );
    const count = rows.some(({ shared }) => shared) ? 1 : rows.length;
    locations.push(...usable.slice(0, count));
    if (usable.length < count) isComplete = false;
  }
  const listings: BackupListing[] = [];
  // A page waits for the result, so the long timeout for backup storages does not apply.
  const get: PveGet = (path) => api.get(path);
  await forEachBounded(locations, maxConcurrentReads, async (location) => {
    const listing = await orNull(readBackupListing(get, location, guest.vmid));
    if (listing === null) isComplete = false;
    else if (listing.volumes.length > 0) listings.push(listing);
  });
  const tests = await api.storedEvidence?.testedBackups(guest.vmid);
  const evidence =
    listings.length === 0
      ? {}
      : await inspectBackups(get, await readGuestEvidence(probe, guest, config), listings, { tests });
  const newVolumes = (await api.storedEvidence?.newVolumes())?.get(guest.vmid);
  const series = (await readSeriesIndex(api)).ofTwins(guest.vmid);
  const backups = judgeListings(listings, { ...evidence, newVolumes, series });
  const usable = backups.find(({ verdict }) => verdict === 'usable');
  const reason = explainVerdict(backups.find(isOwnBackup) ?? backups[0]);
  const isCertain = isComplete && backups.every(({ verdict }) => verdict !== 'unknown');
  const missingDisks = usable && (await findMissingDisks(get, guest, usable, evidence));
  return {
    state: usable !== undefined ? 'found' : isCertain ? 'none_visible' : 'unknown',
    at: usable?.volume.ctime ?? null,
    storage: usable?.storage ?? null,
    ...(reason !== null && { reason }),
    ...(missingDisks && { missing_disks: [...missingDisks] }),
  };
}

/** A container's saved configuration shows only which mount points should have been saved, so the log is checked too. */
async function findMissingDisks(
  get: PveGet,
  guest: GuestAddress,
  { volume, missingDisks }: JudgedBackup,
  { subject }: BackupEvidence,
): Promise<readonly string[] | null> {
  const keys = subject?.disks.map(({ key }) => key) ?? [];
  if (guest.kind !== 'lxc' || keys.length < 2 || volume.ctime === null) return missingDisks;
  const included = await orNull(readIncludedMounts(get, guest, volume.ctime));
  if (included === null) return missingDisks;
  return keys.filter((key) => !included.includes(key) || missingDisks?.includes(key));
}
