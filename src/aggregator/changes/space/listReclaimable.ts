import { formatNameList } from '../../../base/format.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { shellWord } from '../../../base/shellLine.ts';
import { storageOfVolume } from '../../../base/volumeId.ts';
import type { ReclaimableSpace } from '../../../contract/intent/reclaimableSpace.ts';
import { hasOldSnapshot } from '../../../domain/queries/guestFacets.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { backupKindOf } from '../../collect/backups/backupListing.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import { readPruneMarks } from '../guards/backups/previewPruning.ts';
import { spaceScanMessages as messages } from '../guards/volumes/spaceScanMessages.ts';
import { type StorageAddress, type StorageScan, scanStorage } from '../guards/volumes/storageScan.ts';
import { listsAllDisks, mayBeBackingFile } from '../guards/volumes/volumeUsers.ts';
import { judgeVolume } from './judgeVolume.ts';

/** Lists what can be deleted from a storage. Rejects with `ChangeRejectedError`. */
export function listReclaimable(
  cluster: IntentCluster,
  address: StorageAddress & { readonly thin?: string | undefined; readonly backup?: string | undefined },
  nowMs: number,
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
    const surplus = thin === undefined ? new Set() : await listSurplus(scan, thin, list.notes);
    if (surplus === null) list.notes.push(messages.thinningUnread());
    const rows = scan.volumes.filter(({ volid }) => volid === (backup ?? volid));
    for (const row of rows.toSorted((a, b) => (b.size ?? 0) - (a.size ?? 0))) {
      const verdict = await judgeVolume(scan, row, backup !== undefined || surplus?.has(row.volid));
      if (verdict === null) continue;
      if ('code' in verdict) list.kept.push(verdict);
      else {
        const { entry, ...volume } = verdict;
        list.volumes.push(volume);
      }
    }
    const counts = countByGuest(scan, list);
    if (counts?.some(({ kept, removed }) => kept + removed > 1)) list.has_guest_backups = true;
    if (thin !== undefined && surplus !== null) list.thinned = counts;
    if (list.volumes.some(({ freed_bytes: bytes }) => bytes === null))
      list.notes.push(type === 'pbs' ? messages.deduplicated() : messages.thin());
    if (!(await listsAllDisks(scan)))
      list.notes.push(messages.mayBeHidden({ command: `pvesm list ${shellWord(storage)}` }));
    const offersImages = list.volumes.some(({ volume }) => mayBeBackingFile(volume));
    if (offersImages && !(await scan.probe.holdsPrivilege('/vms', 'VM.Config.Disk')))
      list.notes.push(messages.backingUnchecked());
    if (content.includes('images') || content.includes('rootdir')) await addOldSnapshots(scan, list);
    return list;
  });
}

/** Returns the backups that Proxmox would prune now; `null` if it cannot tell. */
async function listSurplus(
  { probe, facts, node, storage: { storage } }: StorageScan,
  retention: string,
  notes: string[],
): Promise<Set<string> | null> {
  const query = { node, storage, 'prune-backups': retention };
  const refused: number[] = [];
  const marks = await readPruneMarks(probe.api, query, [...facts.guests.values()], refused);
  if (refused.length > 0) {
    if (!marks?.length) return null;
    notes.push(messages.thinningRefused({ vmids: formatNameList(refused.map(String), 6) }));
  }
  return marks && new Set(marks.flatMap(({ mark, volid }) => (mark === 'remove' ? volid : [])));
}

function countByGuest({ facts, volumes }: StorageScan, list: ReclaimableSpace): ReclaimableSpace['thinned'] {
  const offered = new Set(
    list.volumes.flatMap(({ category, volume }) => (category === 'old_backup' ? volume : [])),
  );
  const byVmid = groupBy(
    volumes.filter(({ content }) => content === 'backup'),
    ({ vmid }) => vmid,
  );
  return [...facts.guests.values()].flatMap(({ vmid, name, kind }) => {
    const backups = byVmid.get(vmid)?.filter((row) => backupKindOf(row) === kind) ?? [];
    const removed = backups.filter(({ volid }) => offered.has(volid)).length;
    return backups.length === 0 ? [] : { vmid, kind, name, kept: backups.length - removed, removed };
  });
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
  for (const { node, kind, vmid } of new Set(references.map(({ guest }) => guest)))
    for (const { name, snaptime } of (
      await pveApi.snapshots.read(scan.probe.api, { node: node ?? '', kind, vmid })
    ).rows)
      if (
        snaptime !== null &&
        hasOldSnapshot({ oldestSnapshotMs: snaptime * 1000 }, scan.nowMs) &&
        references.some(({ guest, snapshot }) => guest.vmid === vmid && snapshot === name)
      )
        snapshots.push({ vmid, name, created_at: snaptime });
  snapshots.sort((a, b) => a.created_at - b.created_at);
  const count = unreadable.filter(isInReach).length;
  if (count > 0) notes.push(messages.snapshotsUnread({ count }));
}
