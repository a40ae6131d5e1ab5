import type { StraySeries } from './ownership.ts';
import { findSeries } from './seriesIndex.ts';
import type { ServerBackups, SyncedListing } from './serverBackups.ts';

/** Returns one list for each place that has synced copies under a guest's VMID, or of its `former` series. */
export function listSyncedCopies(
  servers: ServerBackups,
  vmid: number,
  former: readonly StraySeries[],
): SyncedListing[] {
  const own = servers.copiesOf(vmid);
  if (former.length === 0) return own;
  const places = new Map(own.map((copy) => [placeOf(copy), copy]));
  for (const copy of [...new Set(former.map((series) => series.vmid))].flatMap((other) =>
    servers.copiesOf(other),
  )) {
    const added = copy.listing.volumes.filter((volume) => findSeries(former, volume));
    if (added.length === 0 || copy.isUnconfirmed) continue;
    const known = places.get(placeOf(copy));
    // A delay under a former VMID can be that of the guest that has it now.
    const base = known ?? { ...copy, behindSinceMs: null };
    const volumes = [...added, ...(known?.listing.volumes ?? [])];
    places.set(placeOf(copy), { ...base, listing: { ...base.listing, volumes } });
  }
  return [...places.values()];
}

function placeOf({ server, datastore, namespace }: SyncedListing): string {
  return JSON.stringify([server, datastore, namespace]);
}
