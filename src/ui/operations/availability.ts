import type { Cluster } from '../../contract/model/cluster.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import { isGuestOperation } from '../../contract/operate/guest/guestOperations.ts';
import { isOperationName, type OperationName, operations } from '../../contract/operate/operations.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { WritePermissions } from '../../domain/model/writePermissions.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';
import { availabilityMessages } from './availabilityMessages.ts';
import {
  assumeWriteAccess,
  checkGuestPreconditions,
  checkHaAvailable,
  checkPrivileges,
  checkWriteAccess,
  type GuestOperationState,
  inapplicableReason,
  isHaOperation,
  noQuorum,
  type OperationRejection,
  rejection,
} from './operationChecks.ts';
import { placeholderGuest } from './placeholderGuest.ts';

/** Determines which commands are currently available for a record. */

/** A command that can be started from a row, a page, the Command Palette or an alarm. */
export type OperationCommand = OperationName | 'drain' | 'recover';

/** Returns why a command is unavailable; `null` if it is available, or if only the server can decide. */
export type AvailabilityCheck = (command: OperationCommand) => OperationRejection | null;

/** A guest with the other data that determines which of its operations are available. */
export interface GuestTarget {
  readonly entry: ClusterEntry;
  readonly guest: GuestOperationState;
  readonly resource: Pick<HaResource, 'state'> | undefined;
  readonly isNodeOffline: boolean;
}

/** Returns the guest that the operations on a guest or HA resource act on; `null` for other records. */
export function guestTargetOf(model: FleetModel, id: string): GuestTarget | null {
  const entry = model.entryOf(id);
  if (entry === undefined) return null;
  const resource = model.resource(id) ?? model.resource(model.resourceIdOf(id) ?? '');
  const guest =
    model.guest(id) ?? model.guestOf(id) ?? (resource === undefined ? null : placeholderGuest(resource));
  return guest && { entry, guest, resource, isNodeOffline: model.isOffline(entry.id, guest.node) };
}

/**
 * Returns the availability check for a node, guest, HA resource, rule, group or cluster, based on the current state
 * and the user's permissions. Menus, pages, the Command Palette and alarms all use it.
 *
 * @param assumed replaces the user's permissions.
 */
export function availabilityOf(model: FleetModel, id: string, assumed?: WritePermissions): AvailabilityCheck {
  const entry = model.entryOf(id);
  if (entry === undefined) return () => null;
  const { connection, record } = entry;
  const permissions = assumed ?? model.permissions(connection.id);
  const node = model.node(id);
  if (node !== undefined) return (command) => checkNodeOperation(command, node, record, permissions);
  // Computed once, because each row has about twenty commands and the tree can have thousands of rows.
  const haRejection = checkWriteAccess(permissions, record.key, 'manage_ha') ?? checkHaAvailable(record);
  const target = guestTargetOf(model, id);
  if (target === null) return () => haRejection;
  const { guest, resource } = target;
  const accessRejection = checkWriteAccess(permissions, record.key);
  const { quorum, fencing, missingPrivileges, missingOptionalPrivileges } = record;
  const location = {
    quorum,
    fencing,
    missingPrivileges,
    missingOptionalPrivileges,
    isNodeOffline: target.isNodeOffline,
  };
  return (command) => {
    if (isGuestOperation(command)) {
      const { permission } = operations[command];
      return (
        (permission === 'operate_guests'
          ? accessRejection
          : checkWriteAccess(permissions, record.key, permission)) ??
        checkGuestPreconditions(command, guest, location)
      );
    }
    if (isHaOperation(command)) return haRejection ?? checkGuestPreconditions(command, guest, location);
    return command === 'recover' && resource?.state !== 'error'
      ? rejection('notApplicable', availabilityMessages.notInErrorState())
      : haRejection;
  };
}

/**
 * Returns why a picker cannot offer a record for a command. Unlike {@link availabilityOf}, it checks the guest's state
 * before the permissions, so that a guest to which the command does not apply is not reported as read-only.
 */
export function pickerRejection(
  model: FleetModel,
  id: string,
  command: OperationCommand,
): OperationRejection | null {
  const guest = model.guest(id) ?? model.guestOf(id);
  const reason =
    guest !== undefined && (isGuestOperation(command) || isHaOperation(command))
      ? inapplicableReason(command, guest)
      : null;
  if (reason !== null) return rejection('notApplicable', reason);
  const found = availabilityOf(model, id)(command);
  return found?.reason === 'notPermitted' && checkAvailability(model, command, [id]) === null
    ? { ...found, remedy: 'recheck' }
    : found;
}

/**
 * Returns a rejection if a page's button is unavailable for all of the given records; otherwise `null`. Missing rights
 * do not count for an administrator, because the command offers them.
 */
export function checkAvailability(
  model: FleetModel,
  command: OperationCommand,
  ids: readonly string[],
): OperationRejection | null {
  const rejections = ids.map((id) => {
    const entry = model.entryOf(id);
    if (entry === undefined) return null;
    const actual = model.permissions(entry.connection.id);
    const assumed = assumeWriteAccess(actual, entry.record.key);
    const found = availabilityOf(model, id, assumed)(command);
    const canGrant = assumed !== actual && actual?.supportsChanges === true && !entry.record.onlyMyGuests;
    return canGrant && found?.reason === 'notPermitted' ? null : found;
  });
  return rejections.includes(null) ? null : (rejections[0] ?? null);
}

/** Returns the reason if a record's server does not support changes at all; otherwise `null`. */
export function readOnlyServerReason(model: FleetModel, id: string): string | null {
  const entry = model.entryOf(id);
  if (entry === undefined) return null;
  const permissions = model.permissions(entry.connection.id);
  return permissions?.supportsChanges === false
    ? (checkWriteAccess(permissions, entry.record.key)?.text ?? null)
    : null;
}

/** Commands that move a node's guests require the same permission and quorum as operations on guests. */
function checkNodeOperation(
  command: OperationCommand,
  node: ClusterNode,
  cluster: Cluster,
  permissions: WritePermissions | undefined,
): OperationRejection | null {
  const { key, quorum } = cluster;
  const isForGuests = command === 'drain' || isGuestOperation(command);
  const accessRejection = checkWriteAccess(
    permissions,
    key,
    isForGuests ? 'operate_guests' : 'operate_nodes',
  );
  if (accessRejection !== null) return accessRejection;
  const isOffline = isNodeOffline(node);
  const powersOn = isOperationName(command) && operations[command].nodePower === 'on';
  if (powersOn && isOffline === false) return rejection('notApplicable', availabilityMessages.nodeOnline());
  if (!powersOn && isOffline === true) return rejection('notApplicable', availabilityMessages.nodeOffline());
  if (isForGuests && quorum.state === 'notQuorate') return noQuorum;
  return command === 'recover' ? null : checkPrivileges(command === 'drain' ? 'migrate' : command, cluster);
}
