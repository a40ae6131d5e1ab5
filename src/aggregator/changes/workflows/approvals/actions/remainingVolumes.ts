import { volumesOf } from '../../../../../base/guestDisk.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { confirmsVolume } from '../../../../../pve/api/confirmsVolume.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import type { LiveGuest } from '../guestSnapshot.ts';

/** Checks which of a guest's disks still exist after a failed destroy task. */

/** The configured disks of a guest after a failed destroy, split by whether they still exist. */
export interface RemainingVolumes {
  readonly deleted: readonly string[];
  readonly remaining: readonly string[];
}

/**
 * Checks which of a guest's configured disks still exist on their storages. Proxmox removes the disks before the
 * configuration, so an interrupted destroy can leave a guest that looks intact. Returns `null` when this cannot be
 * checked: Proxmox lists the disks only for a token with Datastore.Allocate on the storage.
 */
export async function checkRemainingVolumes(
  api: ClusterApi,
  live: LiveGuest,
): Promise<RemainingVolumes | null> {
  const { vmid, kind, config } = live.snapshot;
  const disks = kind === 'unknown' ? [] : volumesOf(config);
  const found = new Set<string>();
  try {
    for (const storage of new Set(disks.map(({ storage }) => storage))) {
      const path = `/storage/${storage}`;
      const granted = await pveApi.permissions.read(api, { path });
      if (granted.get(path)?.has('Datastore.Allocate') !== true) return null;
      for (const { volid } of await pveApi.storageContent.readAll(api, { node: live.node, storage, vmid }))
        found.add(volid);
    }
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
  for (const { volume } of disks)
    if (!found.has(volume) && (await orNull(confirmsVolume(api, live.node, volume)))) found.add(volume);
  const keys = (exists: boolean): string[] =>
    disks.filter(({ volume }) => found.has(volume) === exists).map(({ key }) => key);
  return { deleted: keys(false), remaining: keys(true) };
}
