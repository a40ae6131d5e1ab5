import { storageOfVolume } from '../../../../base/volumeId.ts';
import { type GuestAddress, guestPath, nodePath } from '../../../../pve/api/paths.ts';
import { sendDestroy } from '../../../../pve/pveClient.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';

/** The `unusedN` entry of a detached disk, and the digest of the configuration that has it. */
export interface DetachedEntry extends GuestAddress {
  readonly key: string;
  readonly digest: string;
}

/**
 * Deletes a volume, and returns the task's UPID. Proxmox does not check whether a guest uses it. It is called only for
 * approved requests.
 */
export function deleteVolume(
  { deleteClient }: IntentCluster,
  node: string,
  volume: string,
): Promise<unknown> {
  const storage = encodeURIComponent(storageOfVolume(volume));
  return deleteClient[sendDestroy](
    `${nodePath(node)}/storage/${storage}/content/${encodeURIComponent(volume)}`,
  );
}

/**
 * Deletes a detached disk with its entry, unless the guest has changed. It starts no task, and is called only for
 * approved requests.
 */
export function deleteDetachedDisk(
  { api }: IntentCluster,
  { node, kind, vmid, key, digest }: DetachedEntry,
): Promise<unknown> {
  return api.write('PUT', `${guestPath(node, kind, vmid)}/config`, { delete: key, digest });
}
