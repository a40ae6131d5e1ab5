import type { Cluster } from '../../contract/model/cluster.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { isGuestOperation } from '../../contract/operate/guest/guestVerbs.ts';
import type { OperationName } from '../../contract/operate/verbs.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { WritePermissions } from '../../domain/model/rights.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';
import { availabilityMessages } from './availabilityMessages.ts';
import { missingGuest } from './missingGuest.ts';
import {
  guestHindrance,
  checkHaAvailable,
  isHaOperation,
  noQuorum,
  type OperationRejection,
  checkWriteAccess,
  checkPrivileges,
  rejection,
} from './operateGate.ts';

/** Determines which commands are currently available for a record. */

/** A command that can be started from a row, a page, the Command Palette or an alarm. */
export type OperationCommand = OperationName | 'drain' | 'recover';

/** Returns why a command is unavailable; `null` if it is available, or if only the server can decide. */
export type Gate = (command: OperationCommand) => OperationRejection | null;

/**
 * Returns the availability check for a node, guest, HA resource, rule, group or cluster, based on the current state
 * and the user's permissions. Menus, pages, the Command Palette and alarms all use it.
 */
export function gateOf(model: FleetModel, id: string): Gate {
  const entry = model.entryOf(id);
  if (entry === undefined) return () => null;
  const { connection, record } = entry;
  const permissions = model.permissions(connection.id);
  const node = model.node(id);
  if (node !== undefined) return (command) => nodeOff(command, node, record, permissions);
  // Computed once, because each row has about twenty commands and the tree can have thousands of rows.
  const ha = checkWriteAccess(permissions, record.key, 'manage_ha') ?? checkHaAvailable(record);
  const resource = model.resource(id) ?? model.resource(model.resourceIdOf(id) ?? '');
  const guest =
    model.guest(id) ?? model.guestOf(id) ?? (resource === undefined ? null : missingGuest(resource));
  if (guest === null) return () => ha;
  const closed = checkWriteAccess(permissions, record.key);
  const { quorum, fencing, missingPrivileges } = record;
  const place = { quorum, fencing, missingPrivileges, isNodeLost: model.isOffline(entry.id, guest.node) };
  return (command) => {
    if (isGuestOperation(command)) return closed ?? guestHindrance(command, guest, place);
    if (isHaOperation(command)) return ha ?? guestHindrance(command, guest, place);
    return command === 'recover' && resource?.state !== 'error'
      ? rejection('unfit', availabilityMessages.notInErrorState())
      : ha;
  };
}

/** Returns a rejection if a command is unavailable for all of the given records; otherwise `null`. */
export function whyOff(model: FleetModel, command: OperationCommand, ids: readonly string[]): OperationRejection | null {
  const rejections = ids.map((id) => gateOf(model, id)(command));
  return rejections.includes(null) ? null : (rejections[0] ?? null);
}

/** Commands that move a node's guests require the same permission and quorum as operations on guests. */
function nodeOff(
  command: OperationCommand,
  node: ClusterNode,
  cluster: Cluster,
  permissions: WritePermissions | undefined,
): OperationRejection | null {
  const { key, quorum } = cluster;
  const isForGuests = command === 'drain' || isGuestOperation(command);
  const closed = checkWriteAccess(permissions, key, isForGuests ? 'operate_guests' : 'operate_nodes');
  if (closed !== null) return closed;
  const isLost = isNodeOffline(node);
  if (command === 'wake_node' && isLost === false) return rejection('unfit', availabilityMessages.nodeOnline());
  if (command !== 'wake_node' && isLost === true) return rejection('unfit', availabilityMessages.nodeOffline());
  if (isForGuests && quorum.state === 'notQuorate') return noQuorum;
  return command === 'recover' ? null : checkPrivileges(command === 'drain' ? 'migrate' : command, cluster);
}
