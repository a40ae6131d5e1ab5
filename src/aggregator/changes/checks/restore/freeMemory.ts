import { formatBytes } from '../../../../base/format.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { type CheckResult, warning } from '../findings/checkResult.ts';
import { restoreMessages } from './restoreMessages.ts';

/** Determines how much memory a node has for restored guests. Results are `null` if the node reports none. */

/** The share of a node's memory that must stay free. */
const memoryReserve = 0.05;

/** By default, ZFS does not shrink its cache below this share of the memory. */
const minCacheShare = 1 / 32;

/** Returns the memory that a node can spare now. Rejects with `HttpFailure`. */
export async function readFreeMemory(probe: ClusterProbe, node: string): Promise<number | null> {
  const { memoryBytes, memoryUsedBytes } =
    (await probe.facts()).nodes.find(({ name }) => name === node) ?? {};
  if (!memoryBytes || memoryUsedBytes == null) return null;
  const cacheBytes = Math.max(0, ((await probe.zfsCacheBytes(node)) ?? 0) - memoryBytes * minCacheShare);
  return Math.max(0, memoryBytes * (1 - memoryReserve) - memoryUsedBytes + cacheBytes);
}

/** Like {@link readFreeMemory}, for a guest that stays. It leaves the running guests all of their configured memory. */
export async function readUncommittedMemory(probe: ClusterProbe, node: string): Promise<number | null> {
  const [{ nodes, guests }, freeBytes] = await Promise.all([probe.facts(), readFreeMemory(probe, node)]);
  let bytes = (nodes.find(({ name }) => name === node)?.memoryBytes ?? 0) * (1 - memoryReserve);
  for (const guest of guests.values())
    if (guest.node === node && guest.status !== 'stopped') bytes -= guest.memoryBytes ?? 0;
  return freeBytes === null ? null : Math.max(0, Math.min(bytes, freeBytes));
}

/** Warns unless a guest's memory is known to fit. */
export function memoryFindings(node: string, neededBytes: number, freeBytes: number | null): CheckResult[] {
  if (freeBytes === null)
    return [warning('memory_unknown', restoreMessages.memoryUnknown.finding({ node }), 'node')];
  if (neededBytes <= freeBytes) return [];
  const sizes = { needed: formatBytes(neededBytes), free: formatBytes(Math.max(0, freeBytes)) };
  return [warning('memory_short', restoreMessages.memoryShort.finding({ node, ...sizes }), 'node')];
}
