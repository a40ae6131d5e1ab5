import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { redactFreeText } from '../../../../base/redactFreeText.ts';
import type { BackupList, BackupQuery, ListedBackup } from '../../../../contract/operate/restore.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { canSeeBackups } from '../../../../pve/permissions.ts';
import type { BackupListing } from '../../../collect/backups/backupListing.ts';
import { backupKindOf, listingsByVmid, readBackupListing } from '../../../collect/backups/backupListing.ts';
import { judgeBackups } from '../../../collect/backups/judgeBackups.ts';
import type { TestedBackup } from '../../../store/repositories/restoreTestRepository.ts';
import type { ClusterFacts, StorageFacts } from '../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { restoreMessages } from './restoreMessages.ts';

/** Lists the backups on a cluster's storages. */

const maxBackups = 5_000;
const maxConcurrentReads = 8;

/** Returns a storage's entries for the online nodes on which it is available. */
export function usableLocations({ nodes, storages }: ClusterFacts, name: string): StorageFacts[] {
  const online = new Set(nodes.flatMap((node) => (node.online === true ? [node.name] : [])));
  return storages.filter(({ storage, node, available }) => storage === name && available && online.has(node));
}

/** Reads the backups on one storage of one node. Rejects with `HttpFailure`. */
export async function readLocationBackups(
  api: ClusterApi,
  location: StorageFacts,
  vmid?: number,
): Promise<ListedBackup[]> {
  const tests = await api.storedEvidence?.testedBackups(vmid);
  return toListedBackups(await readBackupListing(api, location, vmid), location.shared, tests);
}

/** Describes the backups in a list, without comparing them with the guests that have their VMIDs now. */
export function toListedBackups(
  listing: BackupListing,
  isShared: boolean,
  tests: readonly TestedBackup[] = [],
): ListedBackup[] {
  const testsByVmid = groupBy(tests, ({ vmid }) => vmid);
  return [...listingsByVmid(listing)].flatMap(([vmid, group]) =>
    judgeBackups(group, { isPresumedOwn: true, tests: testsByVmid.get(vmid) }).flatMap(
      ({ volume, storage, verdict }) => {
        const kind = backupKindOf(volume);
        if (kind === null) return [];
        return {
          volume: volume.volid,
          storage,
          node: isShared ? null : listing.node,
          vmid,
          kind,
          taken_at: volume.ctime,
          size_bytes: volume.size,
          notes: volume.notes === null ? null : redactFreeText(volume.notes),
          verification: volume.verification?.state ?? null,
          verdict,
        };
      },
    ),
  );
}

/** Lists the backups that can be restored. Rejects with `HttpFailure` when the cluster cannot be read. */
export async function listBackups(api: ClusterApi, query: BackupQuery): Promise<BackupList> {
  const { listings, problems } = await readListings(new ClusterProbe(api), query);
  const tests = await api.storedEvidence?.testedBackups(query.vmid);
  const allBackups = listings.flatMap((listing) => toListedBackups(listing, listing.isShared, tests));
  const backups = newestBackupsPerGuest(allBackups, maxBackups);
  return { backups, omitted: allBackups.length - backups.length, problems };
}

/**
 * Reads the lists, and reports each storage whose list may be incomplete. Proxmox silently omits the backups that the
 * token may not restore. Rejects with `HttpFailure` when the cluster cannot be read.
 */
export async function readListings(probe: ClusterProbe, query: BackupQuery) {
  const [facts, permissions] = await Promise.all([probe.facts(), probe.privileges()]);
  const candidates = facts.storages.filter(
    ({ storage, node, shared, content }) =>
      content.includes('backup') &&
      (query.storage ?? storage) === storage &&
      (shared || (query.node ?? node) === node),
  );
  const problems: BackupList['problems'] = [];
  const report = (code: string, message: string): void => void problems.push({ code, message });
  if (candidates.length === 0) report('no_backup_storage', restoreMessages.noBackupStorage());
  else if (permissions === null) report('privileges_unknown', restoreMessages.privilegesUnknown());

  const locations: StorageFacts[] = [];
  for (const [storage, rows] of groupBy(candidates, (row) => row.storage)) {
    if (permissions !== null && !canSeeBackups(permissions, storage, query.vmid ?? null))
      report('backups_hidden', restoreMessages.backupsHidden({ storage }));
    const usable = usableLocations(facts, storage).filter((row) => rows.includes(row));
    const isShared = rows.some(({ shared }) => shared);
    locations.push(...(isShared ? usable.slice(0, 1) : usable));
    const nodes = rows.filter((row) => !usable.includes(row)).map(({ node }) => node);
    if (isShared ? usable.length === 0 : nodes.length > 0)
      report('storage_unavailable', restoreMessages.storageNotListed({ storage, nodes: nodes.join(', ') }));
  }
  const listings: (BackupListing & { readonly isShared: boolean })[] = [];
  await forEachBounded(locations, maxConcurrentReads, async (location) => {
    try {
      listings.push({
        ...(await readBackupListing(probe.api, location, query.vmid)),
        isShared: location.shared,
      });
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      const { storage, node } = location;
      report(
        'storage_unreadable',
        restoreMessages.storageUnreadable({ storage, node, error: error.message }),
      );
    }
  });
  return { listings, problems };
}

/**
 * Returns at most `limit` backups, newest first. The oldest backups of each guest are dropped first, so that a guest
 * that was deleted long ago is still listed.
 */
export function newestBackupsPerGuest(backups: readonly ListedBackup[], limit: number): ListedBackup[] {
  const byAge = (a: ListedBackup, b: ListedBackup): number => (b.taken_at ?? 0) - (a.taken_at ?? 0);
  return [...groupBy(backups.toSorted(byAge), ({ vmid }) => vmid).values()]
    .flatMap((guestBackups) => guestBackups.map((backup, rank) => ({ backup, rank })))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, limit)
    .map(({ backup }) => backup)
    .sort(byAge);
}
