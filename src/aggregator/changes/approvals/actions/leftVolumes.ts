import * as z from 'zod';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { parsePermissions } from '../../../../pve/permissions.ts';
import { parsePveRows } from '../../../../pve/values.ts';
import { storageOf, volumesOf } from '../../guest/volumes.ts';
import type { ClusterApi } from '../../intentCluster.ts';
import type { LiveGuest } from '../guestSnapshot.ts';

const contentRow = z.object({ volid: z.string().min(1) });

/** What a failed destroy left of the disks that the guest's configuration still names. */
export interface LeftVolumes {
  readonly gone: readonly string[];
  readonly left: readonly string[];
}

/**
 * Looks for the disks of a guest on its storages, by the names that its configuration gives them. Proxmox removes a guest's disks
 * before it changes the configuration, so a destroy that breaks off in between leaves one that looks whole. `null` when that cannot
 * be reported: Proxmox lists disks only for who may allocate on their storage.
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
