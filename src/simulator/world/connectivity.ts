import type { SimNode } from './model.ts';

/** Decides which of a node's networks and daemons work. Corosync and the API fail independently. */

/** Whether a service of a node was stopped, or fails to start. */
export function isServiceStopped(node: SimNode, service: 'corosync' | 'pvedaemon' | 'pveproxy'): boolean {
  return node.stoppedServices?.includes(service) === true;
}

/** Whether a node's Corosync can reach that of other nodes. */
export function hasCorosyncLink(node: SimNode): boolean {
  return !node.isolated && !node.isCorosyncLinkDown && !isServiceStopped(node, 'corosync');
}

/** Whether a node accepts connections to its API. */
export function acceptsConnections(node: SimNode): boolean {
  return node.power === 'on' && !node.isManagementLinkDown && !isServiceStopped(node, 'pveproxy');
}
