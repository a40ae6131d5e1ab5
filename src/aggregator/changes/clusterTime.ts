import * as z from 'zod';
import { HttpFailure } from '../../http/httpFailure.ts';
import { pveNodeRow } from '../../pve/clusterResources.ts';
import { parsePveRows } from '../../pve/values.ts';
import type { ClusterApi } from './clusterAccess.ts';

/** Reads the clocks of Proxmox nodes. */

type Reader = Pick<ClusterApi, 'get'>;

const nodeTime = z.object({ time: z.number() });

/** Maximum number of nodes to query before the time counts as unknown. */
const maxNodesQueried = 3;

/** Returns a node's time in milliseconds since the epoch, or `null` when it cannot be read. */
async function readNodeTime(api: Reader, node: string): Promise<number | null> {
  const parsed = nodeTime.safeParse(await getOrNull(api, `/nodes/${encodeURIComponent(node)}/time`));
  return parsed.success ? parsed.data.time * 1000 : null;
}

/** Returns a node's time as of `ageSeconds` ago, in whole epoch seconds; `null` if it cannot be read. */
export async function readPastNodeTime(
  api: Reader,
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
export async function readClusterTime(api: Reader): Promise<number | null> {
  const nodes = await getOrNull(api, '/nodes');
  const { rows } = parsePveRows(pveNodeRow, Array.isArray(nodes) ? nodes : []);
  const online = rows.filter(({ status }) => status !== 'offline');
  for (const { node } of online.slice(0, maxNodesQueried)) {
    const timeMs = await readNodeTime(api, node);
    if (timeMs !== null) return timeMs;
  }
  return null;
}

async function getOrNull(api: Reader, path: string): Promise<unknown> {
  try {
    return await api.get(path);
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
}
