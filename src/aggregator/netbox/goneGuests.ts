import { createHash } from 'node:crypto';
import type { GoneGuest } from '../../netbox/plan.ts';
import { isNumberFree } from '../changes/probe/guestNumber.ts';
import type { ClusterPaths } from '../clusterPaths.ts';

/**
 * Those whose number nobody has in their cluster. Proxmox leaves out of its lists what our token may not see, so a guest that
 * is not among them proves nothing. One that cannot be asked about is not gone.
 */
export async function confirmGone(
  gone: readonly GoneGuest[],
  clusters: readonly ClusterPaths[],
): Promise<GoneGuest[]> {
  const confirmed: GoneGuest[] = [];
  for (const guest of gone) {
    const cluster = clusters.find(({ key }) => key === guest.cluster);
    if (cluster === undefined) continue;
    const isGone = guest.isReplaced || (await isNumberFree(cluster, guest.vmid).catch(() => false));
    if (isGone) confirmed.push(guest);
  }
  return confirmed;
}

/** Names exactly these guests in the state in which they were shown, with all that deleting them would delete; `null` when there is none. */
export function sweepCodeOf(gone: readonly GoneGuest[]): string | null {
  if (gone.length === 0) return null;
  const shown = gone.map(({ id, cluster, vmid, isMarked, deletion }) => [
    id,
    cluster,
    vmid,
    isMarked,
    ...(isMarked ? [deletion.deletes, deletion.keeps] : []),
  ]);
  return createHash('sha256').update(JSON.stringify(shown)).digest('hex').slice(0, 8);
}
