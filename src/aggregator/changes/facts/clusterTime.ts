import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../pve/api/reader.ts';

/** Reads the clocks of Proxmox nodes. */

/** Maximum number of nodes to query before the time counts as unknown. */
const maxNodesQueried = 3;

/** Returns a node's time in milliseconds since the epoch, or `null` when it cannot be read. */
async function readNodeTime(api: PveSource, node: string): Promise<number | null> {
  const seconds = (await orNull(pveApi.nodeTime.read(api, { node })))?.time;
  return seconds == null ? null : seconds * 1000;
}

/** Returns a node's time as of `ageSeconds` ago, in whole epoch seconds; `null` if it cannot be read. */
export async function readPastNodeTime(
  api: PveSource,
  node: string,
  ageSeconds: number,
): Promise<number | null> {
  const nodeMs = await readNodeTime(api, node);
  return nodeMs === null ? null : Math.floor(nodeMs / 1000 - ageSeconds);
}

/**
 * Returns a cluster's time, or `null` when no node reports it. It serves to confirm the aggregator's clock, which may
 * be off by days after a boot.
 */
export async function readClusterTime(api: PveSource): Promise<number | null> {
  const rows = (await orNull(pveApi.nodes.read(api)))?.rows ?? [];
  const online = rows.filter(({ status }) => status !== 'offline');
  for (const { node } of online.slice(0, maxNodesQueried)) {
    const timeMs = await readNodeTime(api, node);
    if (timeMs !== null) return timeMs;
  }
  return null;
}
