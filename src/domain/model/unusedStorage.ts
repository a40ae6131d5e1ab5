import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import { mayHoldDisks } from '../../contract/model/storage/storageRisk.ts';
import type { RelatedRecordLookup } from './relatedRecordLookup.ts';

/**
 * Whether a local storage for disks is known to hold nothing of any guest, as a `local-lvm` that a node does not have.
 * A storage that accepts backups counts as used.
 */
export function isStorageUnused(
  model: RelatedRecordLookup,
  clusterId: string,
  storage: ClusterStorage,
): boolean {
  const { name, node, content } = storage;
  if (node === null || !mayHoldDisks(storage) || content.includes('backup')) return false;
  if (model.cluster(clusterId)?.missingReadPrivileges?.some(({ part }) => part === 'guests')) return false;
  for (const id of model.index(clusterId).ids.guest) {
    const guest = model.guest(id);
    const used = guest?.localResources;
    if (guest?.node !== node && !used?.replicatedTo?.includes(node)) continue;
    if (
      used == null ||
      used.unusedStorages?.includes(name) ||
      used.storages.some((other) => other.name === name)
    )
      return false;
  }
  return true;
}
