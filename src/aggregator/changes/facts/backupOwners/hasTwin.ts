import { areTwins } from '../../../collect/backups/guestRegistry.ts';
import type { MonitoredCluster } from '../clusterAccess.ts';

/** Whether another cluster was last seen with a guest that has the VMID and the IDs of one in the own cluster. */
export function hasTwin(clusters: readonly MonitoredCluster[], vmid: number): boolean {
  const own = clusters.find(({ isOwn }) => isOwn)?.saved?.guests.get(vmid);
  return clusters.some(({ isOwn, saved }) => {
    const other = isOwn ? undefined : saved?.guests.get(vmid);
    return own !== undefined && other !== undefined && areTwins(own, other);
  });
}
