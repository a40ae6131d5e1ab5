import type { BackupCopy } from '../../../contract/model/storage/backupCopy.ts';
import type { GuestCoverage } from '../../../contract/model/storage/backupCoverage.ts';
import type { SavedGuest } from './backupInventory.ts';
import { parseBackupName } from './backupListing.ts';
import { backupMessages } from './backupMessages.ts';
import { type JudgedPlace, judgePlace, judgeSyncedPlace, toSyncedList } from './backupPlaces.ts';
import type { BackupEvidence } from './judgeBackups.ts';
import type { ServerBackups, ServerListing } from './serverBackups.ts';

/** Completes a guest's copies with the saved ones, where they cannot be listed now. */

function isSameLocation(a: BackupCopy, b: BackupCopy): boolean {
  return a.storage === null || b.storage === null
    ? a.server === b.server && a.datastore === b.datastore && a.namespace === b.namespace
    : a.storage === b.storage && a.node === b.node;
}

/** Adds the saved copies on the storages that cannot be listed now, and keeps verdicts that cannot be repeated. */
export function withSavedCopies(
  current: readonly BackupCopy[],
  storages: GuestCoverage['storages'],
  saved: readonly BackupCopy[],
): BackupCopy[] {
  const unlisted = saved.flatMap((copy) => {
    const storage = storages.find((candidate) => candidate.storage === copy.storage);
    if (
      storage === undefined ||
      storage.content === 'listed' ||
      current.some((other) => isSameLocation(other, copy) && other.newestMs !== null)
    )
      return [];
    return { ...copy, staleReason: storage.reason ?? backupMessages.storageUnavailable(storage) };
  });
  const judged = current.map((copy) => {
    const before = saved.find((other) => isSameLocation(other, copy) && other.newestMs === copy.newestMs);
    const isUndecided = copy.verdict === 'unknown' && copy.verification !== 'failed';
    return isUndecided && before?.verdict === 'usable'
      ? { ...before, staleReason: backupMessages.notCompared() }
      : withSavedDisks(copy, saved);
  });
  return [...judged.filter((copy) => !unlisted.some((other) => isSameLocation(other, copy))), ...unlisted];
}

/** The content of a backup does not change, and all of its copies have the same. */
function withSavedDisks(copy: BackupCopy, saved: readonly BackupCopy[]): BackupCopy {
  const isInspected = ({ disks }: BackupCopy): boolean =>
    disks?.some(({ volume }) => volume !== null) === true;
  const known = [copy, ...saved].find((other) => other.backup === copy.backup && isInspected(other));
  return known === undefined || known === copy ? copy : { ...copy, disks: known.disks };
}

/** Lists the backups of a saved guest on the backup servers, which usually outlive its cluster. */
export function listSavedGuest(
  { vmid, kind, storages, copies = [] }: SavedGuest,
  servers: ServerBackups | null,
  tests: BackupEvidence['tests'],
): JudgedPlace[] {
  // Older backups may be those of an earlier guest with the same VMID.
  const usableSinceMs = copies.flatMap(({ oldestUsableMs }) => oldestUsableMs ?? []);
  const isUndecided =
    usableSinceMs.length === 0 &&
    copies.every(({ verdict }) => verdict === 'unknown' || verdict === 'unfinished');
  const sinceMs = isUndecided ? 0 : Math.min(...usableSinceMs);
  if (servers === null || !Number.isFinite(sinceMs) || kind === 'unknown') return [];
  const evidence = { kind, tests, isPresumedOwn: !isUndecided };
  const own = ({ listing }: ServerListing) => ({
    ...listing,
    volumes: listing.volumes.filter(({ ctime }) => (ctime ?? 0) * 1000 >= sinceMs),
  });
  const synced = servers
    .copiesOf(vmid)
    .map((copy) => judgeSyncedPlace(toSyncedList({ ...copy, listing: own(copy) }, !isUndecided), evidence));
  // A first backup can have ended after the guest was saved.
  const names = new Set([...copies, ...storages].map(({ storage }) => storage));
  const direct = [...names].flatMap((storage) => {
    const found =
      storage === null || synced.some(({ copy }) => copy.storage === storage)
        ? null
        : servers.listingOf(storage, vmid);
    // A backup under a former VMID is not in this list, and stays as it was saved.
    const isKnown = copies.some(
      (copy) => copy.storage === storage && (parseBackupName(`:${copy.backup}`)?.vmid ?? vmid) === vmid,
    );
    if (found === null || (!isKnown && own(found).volumes.length === 0)) return [];
    return judgePlace({ ...found, storage }, own(found), evidence);
  });
  return [...direct, ...synced];
}

/** Replaces the saved copies that were listed again, and marks the others as last known. */
export function withListedCopies(
  saved: readonly BackupCopy[],
  listed: readonly BackupCopy[],
  staleReason: string,
): BackupCopy[] {
  // Only the cluster can show that a backup has no disks.
  const kept = saved.filter(
    (copy) => copy.verdict === 'noData' || !listed.some((other) => isSameLocation(other, copy)),
  );
  return [
    ...listed
      .filter((copy) => !kept.some((other) => isSameLocation(other, copy)))
      .map((copy) => withNewerVolumes(withSavedDisks(copy, saved), saved)),
    ...kept.map((copy) => ({ ...copy, staleReason })),
  ];
}

/** A volume that is newer than one backup is also newer than all earlier ones. */
function withNewerVolumes(copy: BackupCopy, saved: readonly BackupCopy[]): BackupCopy {
  const timeOf = ({ usableMs, newestMs }: BackupCopy): number => usableMs ?? newestMs ?? 0;
  const volumes = saved.flatMap((other) => (timeOf(other) >= timeOf(copy) ? (other.newerVolumes ?? []) : []));
  return volumes.length === 0 ? copy : { ...copy, newerVolumes: [...new Set(volumes)] };
}
