import * as z from 'zod';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { parsePermissions } from '../../../../pve/permissions.ts';
import { parsePveRows } from '../../../../pve/values.ts';
import { storageOf, volumesOf } from '../../guest/volumes.ts';
import type { ClusterApi } from '../../intentCluster.ts';
import type { LiveGuest } from '../guestSnapshot.ts';

const contentRow = z.object({ volid: z.string().min(1) });

/** The configured disks of a guest after a failed destroy, split by whether they still exist. */
export interface LeftVolumes {
  readonly gone: readonly string[];
  readonly left: readonly string[];
}

/**
 * Checks which of a guest's configured disks still exist on their storages. Proxmox removes the disks before the
 * configuration, so an interrupted destroy can leave a guest that looks intact. Returns `null` when this cannot be
 * checked: Proxmox lists the disks only for a token with Datastore.Allocate on the storage.
 */
export async function leftVolumes(api: ClusterApi, live: LiveGuest): Promise<LeftVolumes | null> {
  const { vmid, kind, config } = live.snapshot;
  const disks = kind === 'unknown' ? [] : volumesOf(kind, config);
  const found = new Set<string>();
  try {
    for (const storage of new Set(disks.map(storageOf))) {
      const path = `/storage/${storage}`;
      const may = parsePermissions(await api.get(`/access/permissions?path=${encodeURIComponent(path)}`));
      if (may?.get(path)?.has('Datastore.Allocate') !== true) return null;
      const place = `/nodes/${encodeURIComponent(live.node)}/storage/${encodeURIComponent(storage)}`;
      const data = await api.get(`${place}/content?vmid=${vmid}`);
      if (!Array.isArray(data)) return null;
      for (const { volid } of parsePveRows(contentRow, data).rows) found.add(volid);
    }
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
  const keys = (isThere: boolean): string[] =>
    disks.filter(({ volid }) => found.has(volid) === isThere).map(({ key }) => key);
  return { gone: keys(false), left: keys(true) };
}
