import type { Alarm } from '../../domain/alarms/alarm.ts';
import { displayedHealth } from '../../domain/effective/displayedState.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { Tally } from '../../domain/model/health.ts';
import { guestInRow, primaryRecord, rowOf } from './guestPairs.ts';

/**
 * Cached because every node's row needs the result. The key is the cluster's alarm list, which is replaced when any of
 * the cluster's records changes.
 */
const talliesByAlarms = new WeakMap<readonly Alarm[], ReadonlyMap<string, Tally>>();

/** Counts a node's guests that have a problem, or whose HA resource has one. Returns `undefined` if there are none. */
export function countGuestProblems(model: FleetModel, clusterId: string, node: string): Tally | undefined {
  const alarms = model.alarms.forCluster(clusterId);
  const byNode = talliesByAlarms.get(alarms) ?? countByNode(model, clusterId);
  talliesByAlarms.set(alarms, byNode);
  return byNode.get(node);
}

function countByNode(model: FleetModel, clusterId: string): Map<string, Tally> {
  const index = model.index(clusterId);
  const byNode = new Map<string, Tally>();
  const counted = new Set<string>();
  for (const id of index.problems) {
    const guestId = guestInRow(model, id);
    if (guestId === undefined || counted.has(guestId)) continue;
    counted.add(guestId);
    const health = displayedHealth(model, primaryRecord(model, rowOf(model, id), guestId));
    if (health === undefined) continue;
    const node = index.fields(guestId)?.node ?? '';
    const tally = byNode.get(node) ?? new Tally();
    tally.add(health);
    byNode.set(node, tally);
  }
  return byNode;
}
