import { haveSameIds } from '../../../pve/guestIdentity.ts';
import { lastIdentityOf } from '../../collect/backups/vanishedGuests.ts';
import type { MonitoredCluster } from '../clusterAccess.ts';

/** Whether another cluster was last seen with a guest that has the VMID and the IDs of one in the own cluster. */
export function hasTwin(clusters: readonly MonitoredCluster[], vmid: number): boolean {
  const own = clusters.find(({ isOwn }) => isOwn)?.saved?.guests.get(vmid);
  return clusters.some(({ isOwn, saved }) => {
    const other = isOwn ? undefined : saved?.guests.get(vmid);
    if (own === undefined || other === undefined) return false;
    return other.kind === own.kind && haveSameIds(lastIdentityOf(own), lastIdentityOf(other));
  });
}
