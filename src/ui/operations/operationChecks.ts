import { plainText } from '../../base/text.ts';
import { hasPermission } from '../../contract/access/grants.ts';
import { ownerPermissions, roleWith } from '../../contract/access/rolePermissions.ts';
import { privilegeNames } from '../../contract/config/accessLevels.ts';
import type { Permission } from '../../contract/intent/permissions.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import { declarationOf, type GuestOperation } from '../../contract/operate/guest/guestOperations.ts';
import { actsOn, type OperationName, type OperationOn } from '../../contract/operate/operations.ts';
import {
  type OperationBlocker,
  operationBlocker,
  toOperationConditions,
} from '../../contract/operate/preconditions.ts';
import { findMissingPrivileges, type TokenPrivileges } from '../../contract/operate/privileges.ts';
import type { WritePermissions } from '../../domain/model/writePermissions.ts';
import { readOnlyMessages } from '../changes/changeTextMessages.ts';
import { availabilityMessages } from './availabilityMessages.ts';

/** Client-side checks of whether an operation can run: permissions, privileges, quorum and the guest's state. */

/** Why an operation is disabled. With `notApplicable`, waiting will not help. */
export type DisabledReason =
  | 'notPermitted'
  | 'writesOff'
  | 'noQuorum'
  | 'nodeLost'
  | 'inError'
  | 'haDisarmed'
  | 'locked'
  | 'notApplicable';

/** The reason why an operation cannot run, and the action that resolves it, if any. */
export interface OperationRejection {
  readonly reason: DisabledReason;
  readonly text: string;
  /** With `recheck`, a picker still accepts the record, and the command decides. */
  readonly remedy: 'turnOnWrites' | 'recheck' | null;
}

/** Checks whether the user may make changes to a cluster. Returns `null` if so, or if only the server can decide. */
export function checkWriteAccess(
  permissions: WritePermissions | undefined,
  cluster: string,
  permission: Permission = 'operate_guests',
): OperationRejection | null {
  const me = permissions?.me ?? null;
  if (permissions?.supportsChanges === false)
    return rejection(
      'notPermitted',
      readOnlyMessages.serverIsReadOnly({ connection: permissions.connectionName }),
    );
  if (permissions === undefined || me === null) return null;
  if (!hasPermission(me, permission, cluster))
    return {
      reason: 'notPermitted',
      text: availabilityMessages.missingPermission({
        connection: permissions.connectionName,
        role: roleWith(permission) ?? 'operator',
      }),
      remedy: hasPermission(me, 'admin', cluster) ? 'recheck' : null,
    };
  if (me.writes_enabled === null) return null;
  if (!me.writes_enabled || !me.writable_clusters.includes(cluster))
    return {
      reason: 'writesOff',
      text: availabilityMessages.clusterReadOnly({ cluster: permissions.clusterNameOf(cluster) }),
      remedy: 'turnOnWrites',
    };
  return null;
}

/**
 * Returns the permissions that an administrator can give themselves in a cluster. A page's buttons use them,
 * because their commands offer what is missing and then continue.
 */
export function assumeWriteAccess<Permissions extends WritePermissions>(
  permissions: Permissions | undefined,
  cluster: string,
): Permissions | undefined {
  if (permissions?.me == null || !hasPermission(permissions.me, 'admin', cluster)) return permissions;
  return {
    ...permissions,
    me: {
      ...permissions.me,
      permissions: [...ownerPermissions],
      writes_enabled: true,
      writable_clusters: [cluster],
    },
  };
}

/** Creates a rejection without a remedy. */
export function rejection(reason: DisabledReason, text: string): OperationRejection {
  return { reason, text, remedy: null };
}

/** An operation that can be started from a guest's row. */
export type GuestRowOperation = GuestOperation | OperationOn<'haResource'>;

/** The fields of a guest that determine which operations apply to it and which are blocked. */
export type GuestOperationState = Pick<
  Guest,
  'kind' | 'template' | 'status' | 'lock' | 'haManaged' | 'haState' | 'node'
>;

/** Whether an operation acts on an HA resource. */
export function isHaOperation(operation: string): operation is OperationOn<'haResource'> {
  return actsOn(operation, 'haResource');
}

/** Returns a rejection if the operation needs a privilege that the cluster's token does not have on any path. */
export function checkPrivileges(
  operation: OperationName,
  cluster: TokenPrivileges,
): OperationRejection | null {
  const privileges = privilegeNames(findMissingPrivileges(operation, cluster)).join(', ');
  return privileges === ''
    ? null
    : rejection('notPermitted', availabilityMessages.missingPrivileges({ privileges }));
}

/** Checks whether a cluster's HA configuration can be changed, based on its last reported state. */
export function checkHaAvailable(
  cluster: Pick<Cluster, 'quorum'> & TokenPrivileges,
): OperationRejection | null {
  return cluster.quorum.state === 'notQuorate'
    ? rejection('noQuorum', availabilityMessages.haNeedsQuorum())
    : checkPrivileges('arm_ha', cluster);
}

/** Returns why an operation does not apply to a guest in its last reported state; `null` if it may apply. */
export function inapplicableReason(operation: GuestRowOperation, guest: GuestOperationState): string | null {
  const { template, status, kind, haManaged } = guest;
  const definition = isHaOperation(operation) ? null : declarationOf(operation);
  if (template && definition?.supportsTemplates !== true) return availabilityMessages.isTemplate();
  if (operation === 'add_to_ha')
    return haManaged === 'managed' ? availabilityMessages.alreadyManaged() : null;
  if (definition === null) return haManaged === 'notManaged' ? availabilityMessages.notManaged() : null;
  if (kind === 'lxc' && definition.containerUnsupportedReason !== undefined)
    return availabilityMessages.isContainer();
  if (status === null || status === 'unknown') return null;
  // The state may be a few seconds old and the server checks again, so reject only clear mismatches.
  const { allowedStates, excludedStates } = definition;
  return allowedStates?.includes(status) !== false && excludedStates?.includes(status) !== true
    ? null
    : availabilityMessages.guestStatus({ status });
}

/** The state of the cluster and node that host a guest. */
export interface GuestLocation
  extends Pick<Cluster, 'quorum'>,
    Partial<Pick<Cluster, 'fencing'>>,
    TokenPrivileges {
  readonly isNodeOffline: boolean;
}

/** The rejection for operations that require quorum. */
export const noQuorum: OperationRejection = rejection('noQuorum', availabilityMessages.noQuorum());

/**
 * Runs the checks that do not depend on the user: whether the operation applies to the guest, and whether it is
 * blocked.
 */
export function checkGuestPreconditions(
  operation: GuestRowOperation,
  guest: GuestOperationState,
  location: GuestLocation,
): OperationRejection | null {
  const inapplicable = inapplicableReason(operation, guest);
  if (inapplicable !== null) return rejection('notApplicable', inapplicable);
  const blocker = operationBlocker(operation, toOperationConditions(location, guest, location.isNodeOffline));
  return blocker === null ? checkPrivileges(operation, location) : rejectionFor(blocker);
}

function rejectionFor(blocker: OperationBlocker): OperationRejection {
  switch (blocker.code) {
    case 'no_quorum':
      return noQuorum;
    case 'node_offline':
      return rejection('nodeLost', availabilityMessages.guestNodeOffline());
    case 'ha_error':
      return rejection('inError', availabilityMessages.inErrorState());
    case 'ha_disarmed':
      return rejection('haDisarmed', availabilityMessages.haDisarmed({ state: blocker.state }));
    case 'guest_locked':
      return rejection('locked', availabilityMessages.locked({ lock: plainText(blocker.lock, 40) }));
  }
}
