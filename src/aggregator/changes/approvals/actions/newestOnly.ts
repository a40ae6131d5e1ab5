import * as z from 'zod';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { readableConfig } from '../../../../pve/guestDetail.ts';
import { parsePveRows, pveFlag, pveText } from '../../../../pve/values.ts';
import { type GuestVolume, storageOf, volumesOf } from '../../guest/volumes.ts';
import { type ClusterApi, guestPath } from '../../intentCluster.ts';
import type { ActionSubject } from './guardedAction.ts';

const storageRow = z.object({
  storage: z.string().min(1),
  type: pveText,
  'snapshot-as-volume-chain': pveFlag,
});

/** Kinds of storage on which a disk goes back to its newest snapshot only. */
const linearTypes: ReadonlySet<string | null> = new Set(['zfspool', 'zfs', 'lvm']);

/**
 * The first disk of a snapshot that cannot go back over a newer one. `null` for none, and where it cannot be read: Proxmox looks as
 * well, before it changes anything.
 */
export async function newestOnly(
  { kind, node, vmid, target }: ActionSubject,
  api: ClusterApi,
): Promise<GuestVolume | null> {
  const config = `${guestPath(node, kind, vmid)}/config?snapshot=${encodeURIComponent(target?.name ?? '')}`;
  try {
    const [then, storages] = await Promise.all([api.get(config), api.get('/storage')]);
    const { rows } = parsePveRows(storageRow, Array.isArray(storages) ? storages : []);
    const linear = rows.filter(
      (row) => linearTypes.has(row.type) || row['snapshot-as-volume-chain'] === true,
    );
    const names = new Set(linear.map(({ storage }) => storage));
    return volumesOf(kind, readableConfig(then) ?? {}).find((one) => names.has(storageOf(one))) ?? null;
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
}
