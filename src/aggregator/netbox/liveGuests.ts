import type { Guest } from '../../contract/model/guest.ts';
import { type PveGuestRow, pveGuestRow } from '../../pve/clusterResources.ts';
import { isRow } from '../../pve/values.ts';
import type { ClusterPaths } from '../clusterPaths.ts';

/** What a node says of its guests, by VMID. */
export type LiveGuests = ReadonlyMap<number, PveGuestRow>;

/**
 * Asks a node for its guests (`/nodes/{node}/qemu` and `lxc`). It knows at once what `/cluster/resources` shows up to ten seconds
 * later.
 *
 * @param guests records of the cluster; a kind of which the node has none is not asked for
 * @returns `null` when a list could not be read
 */
export async function readLiveGuests(
  node: string,
  guests: readonly Guest[],
  get: ClusterPaths['get'],
): Promise<LiveGuests | null> {
  const kinds = (['qemu', 'lxc'] as const).filter((kind) =>
    guests.some((guest) => guest.node === node && guest.kind === kind),
  );
  const lists = await Promise.all(
    kinds.map(async (type) => {
      const rows = await get(`/nodes/${encodeURIComponent(node)}/${type}`).catch(() => null);
      return Array.isArray(rows)
        ? rows.map((row) => (isRow(row) ? pveGuestRow({ ...row, type, maxcpu: row.cpus }) : null))
        : null;
    }),
  );
  const live = new Map<number, PveGuestRow>();
  for (const rows of lists) {
    if (rows === null) return null;
    for (const row of rows) if (row !== null) live.set(row.vmid, row);
  }
  return live;
}

/** The record of a guest with what its node says of it. */
export function asLive(guest: Guest, row: PveGuestRow | undefined): Guest {
  if (row === undefined) return guest;
  return {
    ...guest,
    status: statusOf(guest.status, row.status),
    name: row.name ?? guest.name,
    maxCpu: row.maxcpu ?? guest.maxCpu,
    maxMemoryBytes: row.maxmem ?? guest.maxMemoryBytes,
    maxDiskBytes: row.maxdisk ?? guest.maxDiskBytes,
  };
}

/** Nodes call a paused machine running; the cluster's list knows better. */
function statusOf(recorded: string | null, live: string | null): string | null {
  const isPaused = live === 'running' && recorded !== null && !/^(?:stopped|unknown)$/.test(recorded);
  return live === null || isPaused ? recorded : live;
}
