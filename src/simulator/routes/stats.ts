import type { ClusterView } from '../world/clusterView.ts';
import type { SimGuest, SimNode } from '../world/model.ts';

/** Computes the uptime and usage statistics that the API reports for nodes and guests. */

type Row = Record<string, unknown>;

/** Seconds since a node booted. */
export function nodeUptime(view: ClusterView, node: SimNode): number {
  return Math.max(0, Math.floor((view.nowMs - node.bootedAtMs) / 1000));
}

/** Returns a guest's uptime in seconds. For other nodes, it stops increasing when the guest's node goes offline. */
export function guestUptime(view: ClusterView, guest: SimGuest): number {
  if (guest.startedAtMs === null) return 0;
  const node = view.cluster.nodes.get(view.nodeOf(guest));
  const endMs = (node === view.node ? null : node?.lostAtMs) ?? view.nowMs;
  return Math.max(0, Math.floor((endMs - guest.startedAtMs) / 1000));
}

/**
 * Returns a node's statistics: all of them while it is online, only its capacity for a few minutes after it goes
 * offline, and then none.
 */
export function nodeStats(view: ClusterView, node: SimNode, canAudit: boolean): Row {
  const isOnline = view.isOnline(node);
  const row: Row = {
    id: `node/${node.name}`,
    node: node.name,
    type: 'node',
    status: !isOnline ? 'offline' : view.hasReportOf(node) ? 'online' : 'unknown',
  };
  if (!canAudit || !view.hasReportOf(node)) return row;
  row.level = '';
  row.maxcpu = node.cores;
  row.maxmem = node.memoryBytes;
  row.maxdisk = node.rootBytes;
  if (!isOnline) return row;
  row.cpu = node.cpu;
  row.mem = node.usedMemoryBytes;
  row.disk = node.usedRootBytes;
  row.uptime = view.isInContact(node)
    ? (node.report?.uptimeSeconds ?? nodeUptime(view, node))
    : nodeUptime(view.atTime(view.node.lostAtMs ?? view.nowMs), node);
  return row;
}

/** Whether this node still has the statistics of a guest's node. */
export function hasGuestStats(view: ClusterView, guest: SimGuest): boolean {
  const node = view.cluster.nodes.get(view.nodeOf(guest));
  return node !== undefined && view.hasReportOf(node);
}
