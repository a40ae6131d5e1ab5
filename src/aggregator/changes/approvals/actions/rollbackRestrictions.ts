import * as z from 'zod';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { redactedConfig } from '../../../../pve/guestDetail.ts';
import { parsePveRows, pveFlag, pveText } from '../../../../pve/values.ts';
import { type ClusterApi, guestPath } from '../../clusterAccess.ts';
import { type GuestVolume, storageOf, volumesOf } from '../../guest/volumes.ts';
import type { ActionSubject } from './guardedAction.ts';

/** Detects disks that can only be rolled back to their latest snapshot. */

const storageRow = z.object({
  storage: z.string().min(1),
  type: pveText,
  'snapshot-as-volume-chain': pveFlag,
});

/** Storage types that support a rollback only to the latest snapshot. */
const latestSnapshotOnlyTypes: ReadonlySet<string | null> = new Set(['zfspool', 'zfs', 'lvm']);

/**
 * Returns the first disk of a snapshot that cannot be rolled back past a newer snapshot. Returns `null` if there is
 * none or the check fails, which is safe because Proxmox also checks before it changes anything.
 */
export async function findDiskBlockingRollback(
  { kind, node, vmid, target }: ActionSubject,
  api: ClusterApi,
): Promise<GuestVolume | null> {
  const config = `${guestPath(node, kind, vmid)}/config?snapshot=${encodeURIComponent(target?.name ?? '')}`;
  try {
    const [snapshotConfig, storages] = await Promise.all([api.get(config), api.get('/storage')]);
    const { rows } = parsePveRows(storageRow, Array.isArray(storages) ? storages : []);
    const restrictedStorages = rows.filter(
      (row) => latestSnapshotOnlyTypes.has(row.type) || row['snapshot-as-volume-chain'] === true,
    );
    const names = new Set(restrictedStorages.map(({ storage }) => storage));
    return (
      volumesOf(kind, redactedConfig(snapshotConfig) ?? {}).find((candidate) =>
        names.has(storageOf(candidate)),
      ) ?? null
    );
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
}
