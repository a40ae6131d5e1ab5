import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import { isIgnored } from './clusterSnapshot.ts';

/** Predicates on the maintenance and activity state of nodes and HA resources. */

/** States in which a resource is not active. The local resource manager releases its lock once only these remain. */
const idleStates: ReadonlySet<string | null> = new Set(['stopped', 'freeze', 'error', 'request_start']);
const movingStates: ReadonlySet<string | null> = new Set(['migrate', 'relocate', 'request_start_balance']);

/** Returns whether a resource must be moved off a node in maintenance, or `null` if its state was not reported. */
export function isActive(resource: HaResource): boolean | null {
  const { crmState, configured } = resource;
  if (configured === false || isIgnored(resource)) return false;
  return crmState === null ? null : !idleStates.has(crmState);
}

/** Returns whether HA is supposed to keep a resource running, or `null` if that was not reported. */
export function isExpectedToRun({ requestState, crmState, configured }: HaResource): boolean | null {
  if (configured === false || crmState === 'error') return false;
  return requestState === null ? null : requestState === 'started' || requestState === 'enabled';
}

/** Returns whether HA is moving a resource to another node. */
export function isMigrating({ crmState }: HaResource): boolean {
  return movingStates.has(crmState);
}

/** Returns whether the CRM or the LRM reports a node as in maintenance, or `null` if neither reported a state. */
export function isInMaintenance(node: Pick<ClusterNode, 'haState' | 'lrm'>): boolean | null {
  if (node.haState === 'maintenance' || node.lrm?.state === 'maintenance') return true;
  return node.haState === null && node.lrm === null ? null : false;
}
