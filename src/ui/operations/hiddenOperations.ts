import type { Cluster } from '../../contract/model/cluster.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { guestOperationNames } from '../../contract/operate/guest/guestOperations.ts';
import {
  haResourceOperationNames,
  nodePowerOperationNames,
  type OperationName,
  operations,
} from '../../contract/operate/operations.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterEntry } from '../../domain/model/fleetRecordLookup.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';
import { isClustered, monitorsNodes, offersCreation } from '../../domain/summary/fleetShape.ts';
import { type GuestTarget, guestTargetOf } from './availability.ts';
import { disabledTags } from './disabledOperations.ts';
import { GuestMenuCache } from './guestMenuCache.ts';
import { type GuestOperationState, inapplicableReason } from './operationChecks.ts';

/**
 * Lists the operations that menus hide because they do not apply to a record. Blocked operations stay visible but
 * disabled.
 */

const pageMenus = new GuestMenuCache();
const treeMenus = new GuestMenuCache();

const clusterOperations: readonly OperationName[] = [
  'migrate',
  'replicate',
  'add_to_ha',
  'migrate_with_ha',
  'relocate_with_ha',
];

/** Returns the tags that hide what needs a second node, or access to more than one user's guests. */
export function standaloneTags(entry: ClusterEntry | undefined): readonly string[] {
  if (entry === undefined || isClustered(entry)) return [];
  return [
    'standalone',
    ...clusterOperations,
    ...(monitorsNodes(entry) ? [] : ['onlyGuests']),
    ...(offersCreation(entry) ? [] : ['noCreation']),
  ];
}

/** Whether a button's operation exists on this cluster or standalone node. */
export function fitsTopology(entry: ClusterEntry | undefined, { action }: ActionButton): boolean {
  return action.kind !== 'operate' || !standaloneTags(entry).includes(action.operation);
}

function hiddenGuestOperations(guest: GuestOperationState): string[] {
  return guestOperationNames.filter((operation) => inapplicableReason(operation, guest) !== null);
}

/** Returns the operations that do not apply to a node. */
export function hiddenNodeOperations(node: ClusterNode): OperationName[] {
  const isOffline = isNodeOffline(node);
  if (isOffline === null) return [];
  return nodePowerOperationNames.filter((name) => operations[name].nodePower === (isOffline ? 'off' : 'on'));
}

/** Returns the HA operations that do not apply to a cluster. */
export function hiddenClusterOperations({
  mode,
  fencing,
  placementModel,
  onlyMyGuests,
}: Pick<Cluster, 'mode' | 'fencing' | 'placementModel' | 'onlyMyGuests'>): OperationName[] {
  const { state } = fencing;
  if (onlyMyGuests) return ['arm_ha', 'disarm_ha', 'create_ha_rule', 'create_ha_group'];
  if (mode === 'standalone')
    return [
      ...(state === 'disarmed' ? [] : ['arm_ha' as const]),
      'disarm_ha',
      'create_ha_rule',
      'create_ha_group',
    ];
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
  const withDisabled = (hidden: string): string =>
    [hidden, ...standaloneTags(model.entryOf(id)), ...disabledTags(model, id)]
      .filter((tag) => tag !== '')
      .join(' ');
  const target = guestTargetOf(model, id);
  if (target !== null)
    return pageMenus.get(model, target, () =>
      withDisabled(hiddenGuestMenuTags(target.guest, target.resource)),
    );
  const cluster = model.cluster(id);
  const node = model.node(id);
  if (cluster !== undefined) return withDisabled(hiddenClusterOperations(cluster).join(' '));
  return withDisabled(node === undefined ? '' : hiddenNodeOperations(node).join(' '));
}

/** Returns the tags of the hidden and disabled items in the tree's context menu for a guest or HA resource. */
export function guestTreeTags(model: FleetModel, id: string): string {
  const withDisabled = (hidden: readonly string[]): string =>
    hiddenTreeTags([...hidden, ...standaloneTags(model.entryOf(id)), ...disabledTags(model, id)]);
  const target = guestTargetOf(model, id);
  return target === null
    ? withDisabled(guestOperationNames)
    : treeMenus.get(model, target, () => withDisabled(hiddenGuestOperations(target.guest)));
}

/**
 * Returns the hidden operations for a guest's context menu on a page. The tree has separate tags for HA, errors and
 * locks.
 */
export function hiddenGuestMenuTags(guest: GuestOperationState, resource: GuestTarget['resource']): string {
  return [
    ...hiddenGuestOperations(guest),
    ...haResourceOperationNames.filter((operation) => inapplicableReason(operation, guest) !== null),
    ...(guest.lock === null ? ['unlock'] : []),
    ...(resource?.state === 'error' ? [] : ['recover']),
  ].join(' ');
}

/** Formats hidden operations for the context value of a tree row: "!start!resume". */
export function hiddenTreeTags(hidden: readonly string[]): string {
  return hidden.map((operation) => `!${operation}`).join('');
}
