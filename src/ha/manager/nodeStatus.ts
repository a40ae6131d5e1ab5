import type { HaEnvironment } from '../haEnvironment.ts';
import {
  compareCodeUnits,
  type LrmMode,
  type ManagerRecord,
  type NodeStatus,
  sortedKeys,
} from '../haRecords.ts';
import { isOfflineFor } from './round.ts';

/** Tracks the HA manager's state of each node. */

/** How long a node that left the cluster stays in the record, in seconds. */
const retentionSeconds = 3600;

/** Updates the manager's state of every node from the cluster membership. */
export function updateNodeStatuses(
  env: HaEnvironment,
  record: ManagerRecord,
  online: ReadonlyMap<string, boolean>,
  modes: ReadonlyMap<string, LrmMode>,
  lastSeen: Map<string, number>,
): void {
  const nowSeconds = env.now();
  const set = (node: string, to: NodeStatus): void => {
    const from = record.node_status[node] ?? 'unknown';
    record.node_status[node] = to;
    if (from !== to) env.emit('node-state', { node, from, to });
  };
  for (const node of [...online.keys()].sort(compareCodeUnits)) {
    if (online.get(node) !== true) continue;
    lastSeen.set(node, nowSeconds);
    const status = record.node_status[node] ?? 'unknown';
    const isInMaintenance = modes.get(node) === 'maintenance';
    if (status === 'online' && isInMaintenance) set(node, 'maintenance');
    else if (status === 'unknown' || status === 'gone') set(node, 'online');
    else if (status === 'maintenance' && !isInMaintenance) set(node, 'online');
  }
  for (const node of sortedKeys(record.node_status)) {
    if (online.get(node) === true) continue;
    const status = record.node_status[node];
    if (status === 'online') set(node, 'unknown');
    else if (status === 'maintenance') {
      if (modes.get(node) !== 'maintenance') set(node, 'unknown');
    } else if (status === 'unknown') {
      if (!online.has(node)) set(node, 'gone');
    } else if (status === 'gone' && isOfflineFor(record, lastSeen, node, nowSeconds, retentionSeconds))
      delete record.node_status[node];
  }
}
