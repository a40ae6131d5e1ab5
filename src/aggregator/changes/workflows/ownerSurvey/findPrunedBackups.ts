import { redactText } from '../../../../base/redact.ts';
import type { PrunedBackups } from '../../../../contract/model/storage/exposedBackups.ts';
import type { Exposure } from '../../../collect/backups/ownership.ts';
import { listBackupsOfVmid } from '../../checks/guards/backups/listEndangered.ts';
import type { BackupOwners } from '../../facts/backupOwners/backupOwners.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';

/**
 * Returns what a retention has removed since an exposure was read: backups of the other guest, or all backups of the
 * guest that has the VMID. Rejects with `HttpFailure`.
 */
export async function findPrunedBackups(
  probe: ClusterProbe,
  owners: BackupOwners,
  { vmid, kind, name, storage, seen }: Exposure,
): Promise<Omit<PrunedBackups, 'atMs'>[]> {
  const [{ nodes, guests }, storages] = await Promise.all([probe.facts(), probe.storageConfigs()]);
  if (seen === undefined || !nodes.some((node) => node.name === seen.node)) return [];
  if (storages?.every((other) => other.name !== storage)) return [];
  const { node, volids, ownVolids, lastDeletionSeconds } = seen;
  const listed = await listBackupsOfVmid(probe, { node, storage, vmid });
  // A retention keeps at least one backup, whereas a storage that has lost its mount lists none.
  if (listed.length === 0) return [];
  const remaining = new Set(listed.map(({ volid }) => volid));
  const deletedCount = (await owners.readTasks())
    .volumeDeletionsSeconds(vmid, storage)
    .filter((seconds) => seconds > lastDeletionSeconds).length;
  const countPruned = (before: readonly string[]): number =>
    before.filter((volid) => !remaining.has(volid)).length - deletedCount;
  const pruned = countPruned(volids) > 0 ? [{ vmid, kind, name, storage, count: countPruned(volids) }] : [];
  const guest = guests.get(vmid);
  if (guest?.node == null || countPruned(ownVolids) <= 0) return pruned;
  for (const { volid, ctime } of listed) {
    if (volids.includes(volid)) continue;
    if (ctime === null) return pruned;
    const backup = { volid, vmid, kind, ctime, listedOn: node };
    if ((await owners.relate(backup, { ...guest, node: guest.node })) !== 'other') return pruned;
  }
  const ownName = guest.name && redactText(guest.name);
  return [...pruned, { vmid, kind, name: ownName, storage, count: countPruned(ownVolids) }];
}
