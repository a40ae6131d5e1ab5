import type { Cluster } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import { guestOperationNames } from '../../contract/operate/guest/guestOperations.ts';
import { haResourceOperationNames } from '../../contract/operate/haOperationNames.ts';
import type { OperationName } from '../../contract/operate/operationNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';
import { disabledTags } from './disabledOperations.ts';
import { inapplicableReason } from './operationChecks.ts';
import { placeholderGuest } from './placeholderGuest.ts';

/**
 * Lists the operations that menus hide because they do not apply to a record. Blocked operations stay visible but
 * disabled.
 */

/** Returns the operations that do not apply to a guest. */
export function hiddenGuestOperations(guest: Guest): OperationName[] {
  return guestOperationNames.filter((operation) => inapplicableReason(operation, guest) !== null);
}

/**
 * Returns the operations that do not apply to the guest of an HA resource. `guest` is `undefined` if it is not
 * listed.
 */
export function hiddenResourceOperations(resource: HaResource, guest: Guest | undefined): OperationName[] {
  const resolved = guest ?? placeholderGuest(resource);
  return resolved === null ? [...guestOperationNames] : hiddenGuestOperations(resolved);
}

/** Returns the operations that do not apply to a node. */
export function hiddenNodeOperations(node: ClusterNode): OperationName[] {
  const isOffline = isNodeOffline(node);
  if (isOffline === null) return [];
  return isOffline ? ['reboot_node', 'shut_down_node'] : ['wake_node'];
}

/** Returns the HA operations that do not apply to a cluster. */
export function hiddenClusterOperations({
  fencing,
  placementModel,
}: Pick<Cluster, 'fencing' | 'placementModel'>): OperationName[] {
  const { state } = fencing;
  const isArmed = state === 'armed' || state === 'standby';
  return [
    ...(isArmed || state === 'unsupported' ? ['arm_ha' as const] : []),
    ...(state === 'disarmed' || state === 'disarming' || state === 'unsupported'
      ? ['disarm_ha' as const]
      : []),
    ...(placementModel === 'groups' ? ['create_ha_rule' as const] : []),
    ...(placementModel === 'rules' ? ['create_ha_group' as const] : []),
  ];
}

/** Returns the space-separated tags of the hidden and disabled items in a record's context menu on a page. */
export function menuTags(model: FleetModel, id: string): string {
  return [hiddenOperationTags(model, id), ...disabledTags(model, id)].filter((tag) => tag !== '').join(' ');
}

function hiddenOperationTags(model: FleetModel, id: string): string {
  const [cluster, node, resource] = [model.cluster(id), model.node(id), model.resource(id)];
  if (cluster !== undefined) return hiddenClusterOperations(cluster).join(' ');
  if (node !== undefined) return hiddenNodeOperations(node).join(' ');
  const guest =
    model.guest(id) ?? model.guestOf(id) ?? (resource === undefined ? null : placeholderGuest(resource));
  return guest === null
    ? ''
    : hiddenGuestMenuTags(guest, resource ?? model.resource(model.resourceIdOf(id) ?? ''));
}

/**
 * Returns the hidden operations for a guest's context menu on a page. The tree has separate tags for HA, errors and
 * locks.
 */
export function hiddenGuestMenuTags(guest: Guest, resource: HaResource | undefined): string {
  return [
    ...hiddenGuestOperations(guest),
    ...haResourceOperationNames.filter((operation) => inapplicableReason(operation, guest) !== null),
    ...(guest.lock === null ? ['unlock'] : []),
    ...(resource?.state === 'error' ? [] : ['recover']),
  ].join(' ');
}

/** Formats hidden operations for the context value of a tree row: "!start!resume". */
export function hiddenTreeTags(operations: readonly string[]): string {
  return operations.map((operation) => `!${operation}`).join('');
}
