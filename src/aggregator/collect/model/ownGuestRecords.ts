import type { PveGuestRow } from '../../../pve/clusterResources.ts';
import type { ClusterParts } from './clusterParts.ts';

/** Reduces a cluster's lists to its guests, for a token that is deliberately limited to some of them. */

/**
 * Drops the nodes and storages, so that nothing is claimed about them. Proxmox repeats the last status of the guests
 * of an offline node for minutes. Without the quorum, that node may also just be cut off, so their status is unknown.
 */
export function onlyGuests(parts: ClusterParts): ClusterParts {
  const offline = new Set(parts.status?.flatMap(({ name, online }) => (online === false ? name : [])));
  const withCurrentStatus = (guest: PveGuestRow): PveGuestRow =>
    offline.has(guest.node) ? { ...guest, status: 'unknown' } : guest;
  return {
    ...parts,
    status: parts.status && [],
    storages: parts.storages && [],
    guests: offline.size === 0 ? parts.guests : (parts.guests?.map(withCurrentStatus) ?? null),
  };
}
