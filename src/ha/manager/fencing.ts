import { agentLock } from '../clusterLocks.ts';
import { sortedKeys } from '../haRecords.ts';
import type { Round } from './round.ts';

/** Fences offline nodes and releases their services for recovery. Returns true if a state changed. */
export function fenceNodes(round: Round): boolean {
  const fenceResults = new Map<string, boolean>();
  const tryOnce = (node: string): boolean => {
    const cached = fenceResults.get(node);
    if (cached !== undefined) return cached;
    const isFenced = tryFence(round, node);
    fenceResults.set(node, isFenced);
    return isFenced;
  };
  let isChanged = false;
  for (const sid of round.sids) {
    const record = round.records[sid];
    if (record?.state !== 'fence' || record.node === undefined) continue;
    if (!tryOnce(record.node)) continue;
    round.changeState(sid, 'recovery');
    isChanged = true;
  }
  for (const node of sortedKeys(round.record.node_status)) {
    if (round.record.node_status[node] !== 'fence' || fenceResults.has(node)) continue;
    if (tryOnce(node)) isChanged = true;
  }
  return isChanged;
}

/** A node is known to be down once its LRM lock is free, because its watchdog resets it before the lock expires. */
function tryFence({ env, record }: Round, node: string): boolean {
  const nodeStatus = record.node_status[node] ?? 'unknown';
  if (nodeStatus !== 'fence') {
    record.node_status[node] = 'fence';
    env.emit('node-state', { node, from: nodeStatus, to: 'fence' });
    env.emit('fence-try', { node });
  }
  if (!env.acquire(agentLock(node))) return false;
  record.node_status[node] = 'unknown';
  env.emit('node-state', { node, from: 'fence', to: 'unknown' });
  env.emit('fence-done', { node });
  return true;
}
