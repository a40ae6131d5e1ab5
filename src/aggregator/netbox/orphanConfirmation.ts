import { createHash } from 'node:crypto';
import type { OrphanedVm } from '../../netbox/reconcile/plan.ts';
import { isVmidFree } from '../changes/facts/cluster/vmidAvailability.ts';
import type { ClusterApiClient } from '../collect/clusterApiClient.ts';

/** Verifies that the guests of orphaned NetBox VMs no longer exist, before the VMs are marked or deleted. */

/**
 * Returns the orphans whose VMID is free in their cluster. Proxmox's lists omit guests that the token cannot see, so
 * a missing guest proves nothing. An orphan that cannot be checked is dropped.
 */
export async function confirmOrphans(
  orphans: readonly OrphanedVm[],
  clusters: readonly ClusterApiClient[],
): Promise<OrphanedVm[]> {
  const confirmed: OrphanedVm[] = [];
  for (const orphan of orphans) {
    const cluster = clusters.find(({ key }) => key === orphan.cluster);
    if (cluster === undefined) continue;
    const isDeleted = orphan.isReplaced || (await isVmidFree(cluster, orphan.vmid).catch(() => false));
    if (isDeleted) confirmed.push(orphan);
  }
  return confirmed;
}

/**
 * Returns the code with which a user confirms a sweep (marking or deleting orphaned VMs). It identifies exactly these
 * orphans, their state and their deletion previews. `null` if there are none.
 */
export function computeSweepCode(orphans: readonly OrphanedVm[]): string | null {
  if (orphans.length === 0) return null;
  const previewed = orphans.map(({ id, cluster, vmid, isMarked, deletion }) => [
    id,
    cluster,
    vmid,
    isMarked,
    ...(isMarked ? [deletion.deletedObjects, deletion.keptAddresses] : []),
  ]);
  return createHash('sha256').update(JSON.stringify(previewed)).digest('hex').slice(0, 8);
}
