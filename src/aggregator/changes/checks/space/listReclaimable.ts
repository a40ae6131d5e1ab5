import { formatNameList } from '../../../../base/format.ts';
import { shellWord } from '../../../../base/shellLine.ts';
import { storageOfVolume } from '../../../../base/volumeId.ts';
import { guestTitle } from '../../../../contract/guestName.ts';
import type { ReclaimableSpace } from '../../../../contract/intent/reclaimableSpace.ts';
import { hasOldSnapshot, oldSnapshotDays } from '../../../../domain/snapshots/removalDate.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { backupKindOf } from '../../../collect/backups/backupListing.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { spaceScanMessages as messages } from '../guards/volumes/spaceScanMessages.ts';
import { type StorageAddress, type StorageScan, scanStorage } from '../guards/volumes/storageScan.ts';
import { listsAllDisks, mayBeBackingFile } from '../guards/volumes/volumeUsers.ts';
import { groupBackups } from './groupBackups.ts';
import { judgeVolume } from './judgeVolume.ts';
import { countByOwner, planThinning } from './planThinning.ts';

/**
 * Lists what can be deleted from a storage. Rejects with `ChangeRejectedError`.
 *
 * @param mayViewAll whether the caller may view every monitored cluster.
 */
export function listReclaimable(
  cluster: IntentCluster,
  address: StorageAddress & { readonly thin?: string | undefined; readonly backup?: string | undefined },
  nowMs: number,
  mayViewAll: boolean,
): Promise<ReclaimableSpace> {
  return scanStorage(cluster, address, nowMs, async (scan) => {
    const { storage, type, content } = scan.storage;
    const list: ReclaimableSpace = {
      storage,
      node: scan.node,
      volumes: [],
      kept: [],
      snapshots: [],
      notes: [],
    };
    const { thin, backup } = address;
    const plan = thin === undefined ? undefined : await planThinning(scan, thin, list.notes);
    if (plan === null) list.notes.push(messages.thinningUnread());
    const rows = scan.volumes.filter(({ volid }) => volid === (backup ?? volid));
    for (const row of rows.toSorted((a, b) => (b.size ?? 0) - (a.size ?? 0))) {
      const verdict = await judgeVolume(scan, row, backup !== undefined || plan?.surplus.has(row.volid));
      if (verdict === null) continue;
      if ('code' in verdict) list.kept.push(verdict);
      else {
        const { entry, ...volume } = verdict;
        list.volumes.push(volume);
      }
    }
    if (thin === undefined && backup === undefined)
      Object.assign(list, await groupBackups(scan, list, mayViewAll));
    if (hasOlderBackups(scan)) list.has_guest_backups = true;
    if (plan != null) list.thinned = countByOwner(scan, plan, list);
    const privileges = new Set(
      list.volumes.flatMap(({ command, missing_privilege: name }) => (command === null ? (name ?? []) : [])),
    );
    if (privileges.size > 0)
      list.notes.push(messages.oldBackupsNeedPrivilege({ privileges: [...privileges].join(', ') }));
    if (list.volumes.some(({ freed_bytes: bytes }) => bytes === null))
      list.notes.push(type === 'pbs' ? messages.deduplicated() : messages.thin());
    if (!(await listsAllDisks(scan))) {
      list.notes.push(messages.mayBeHidden({ command: `pvesm list ${shellWord(storage)}` }));
      if (['images', 'rootdir', 'backup'].some((each) => content.includes(each)))
        list.may_hide_volumes = true;
    }
    const offersImages = list.volumes.some(({ volume }) => mayBeBackingFile(volume));
    if (offersImages && !(await scan.probe.holdsPrivilege('/vms', 'VM.Config.Disk')))
      list.notes.push(messages.backingUnchecked());
    if (content.includes('images') || content.includes('rootdir')) await addOldSnapshots(scan, list);
    return list;
  });
}

function hasOlderBackups({ facts, volumes }: StorageScan): boolean {
  const backups = volumes.filter(
    (row) => row.content === 'backup' && facts.guests.get(row.vmid ?? 0)?.kind === backupKindOf(row),
  );
  return new Set(backups.map(({ vmid }) => vmid)).size < backups.length;
}

async function addOldSnapshots(
  scan: StorageScan,
  { storage, snapshots, notes }: ReclaimableSpace,
): Promise<void> {
  const { all, unreadable } = await scan.references();
  const isInReach = ({ node }: { readonly node: string | null }): boolean =>
    scan.storage.shared || node === scan.node;
  const references = all.filter(
    ({ guest, snapshot, role, volume }) =>
      snapshot !== null && role !== 'cdrom' && storageOfVolume(volume) === storage && isInReach(guest),
  );
  const recent: string[] = [];
  for (const guest of new Set(references.map(({ guest }) => guest))) {
    const { node, kind, vmid } = guest;
    const { rows } = await pveApi.snapshots.read(scan.probe.api, { node: node ?? '', kind, vmid });
    for (const { name, snaptime } of rows) {
      if (snaptime === null || !references.some((each) => each.guest.vmid === vmid && each.snapshot === name))
        continue;
      if (hasOldSnapshot({ oldestSnapshotMs: snaptime * 1000 }, scan.nowMs))
        snapshots.push({ vmid, name, created_at: snaptime });
      else recent.push(messages.snapshotOfGuest({ name, guest: guestTitle(guest) }));
    }
  }
  snapshots.sort((a, b) => a.created_at - b.created_at);
  if (recent.length > 0)
    notes.push(
      messages.recentSnapshots({
        count: recent.length,
        days: oldSnapshotDays,
        snapshots: formatNameList(recent, 5),
      }),
    );
  const count = unreadable.filter(isInReach).length;
  if (count > 0) notes.push(messages.snapshotsUnread({ count }));
}
