import { groupBy } from '../../../base/groupBy.ts';
import { parseVolumeId } from '../../../base/volumeId.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import { replicableTypes } from '../../../ha/localResources/checkReplicas.ts';
import { orNull } from '../../../http/orNull.ts';
import { holdsPrivilege } from '../../../pve/api/holdsPrivilege.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../pve/api/reader.ts';
import { hasPrivilege } from '../../../pve/permissions.ts';

/** The IDs of a guest's disks on a node, by storage. A storage is omitted if they could not be listed. */
export type NodeVolumes = ReadonlyMap<string, ReadonlySet<string>>;

/** Returns whether a storage can hold replicas, and responds. */
export function isReplicaStorage({ type, unresponsiveNodes, maxBytes }: ClusterStorage): boolean {
  return replicableTypes.has(type ?? '') && unresponsiveNodes.length === 0 && maxBytes !== 0;
}

/** Lists the disks that a node has of these guests, by VMID. */
export async function listNodeVolumes(
  get: PveSource,
  node: string,
  storages: readonly string[],
  vmids: readonly number[],
): Promise<Map<number, NodeVolumes>> {
  const found = new Map(vmids.map((vmid) => [vmid, new Map<string, ReadonlySet<string>>()]));
  for (const storage of storages) {
    const rows = await orNull(pveApi.storageContent.readAll(get, { node, storage }));
    if (rows === null) continue;
    // Proxmox does not replicate cloud-init drives.
    const disks = groupBy(
      rows.map(({ volid }) => volid),
      (volid) => (volid.includes('-cloudinit') ? null : parseVolumeId(volid)?.owner),
    );
    for (const [vmid, volumes] of found) volumes.set(storage, new Set(disks.get(vmid)));
  }
  // Proxmox silently omits the volumes that the token may not use.
  const unseen = [...found].filter(
    ([, volumes]) => volumes.size > 0 && [...volumes.values()].every(({ size }) => size === 0),
  );
  const permissions = unseen.length === 0 ? null : await orNull(pveApi.permissions.read(get));
  const holds = async (path: string, privilege: string): Promise<boolean> =>
    permissions !== null &&
    hasPrivilege(permissions, path, privilege) &&
    holdsPrivilege(get, path, privilege);
  for (const [vmid, volumes] of unseen) {
    if (await holds(`/vms/${vmid}`, 'VM.Config.Disk')) continue;
    for (const storage of storages)
      if (!(await holds(`/storage/${storage}`, 'Datastore.Allocate'))) volumes.delete(storage);
  }
  return found;
}
