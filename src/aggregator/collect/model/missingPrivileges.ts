import { broadPrivileges } from '../../../contract/config/accessLevels.ts';
import type { HiddenDataKind, MissingPrivilege } from '../../../contract/model/missingPrivilege.ts';
import { operationNames } from '../../../contract/operate/operations.ts';
import { requiredPrivileges } from '../../../contract/operate/privileges.ts';
import type { PvePermissions } from '../../../pve/permissions.ts';

/** Determines which Proxmox privileges a cluster's credential lacks. */

/**
 * The privilege and path that are required to see all of each kind of data, according to the Proxmox API
 * documentation.
 */
const readPrivileges: readonly (readonly [part: HiddenDataKind, privilege: string, path: string])[] = [
  ['guests', 'VM.Audit', '/vms'],
  ['load', 'Sys.Audit', '/nodes'],
  ['storages', 'Datastore.Audit', '/storage'],
  ['pools', 'Pool.Audit', '/pool'],
  ['ha', 'Sys.Audit', '/'],
  ['tasks', 'Sys.Audit', '/'],
];

/** Returns the privileges that are missing for reading the whole cluster. */
export function missingReadPrivileges(permissions: PvePermissions): MissingPrivilege[] {
  return readPrivileges.flatMap(([part, privilege, path]): MissingPrivilege[] => {
    const isGranted = permissions.get(path)?.get(privilege);
    const objects =
      path === '/' ? [] : [...permissions].filter(([objectPath]) => objectPath.startsWith(`${path}/`));
    // Without propagation, a privilege applies only to the path itself, which is sufficient only for `/`.
    if (isGranted === true || (path === '/' && isGranted !== undefined)) {
      // A role on an object replaces inherited roles.
      const [hidden] = objects.filter(([, privileges]) => !privileges.has(privilege));
      return hidden === undefined ? [] : [{ part, extent: 'some', privilege, path: hidden[0] }];
    }
    const isPartial = objects.some(([, privileges]) => privileges.has(privilege));
    return [{ part, extent: isPartial ? 'some' : 'all', privilege, path }];
  });
}

/**
 * Returns the privileges for operations that the credential does not have on any relevant path. If Proxmox accepts one
 * of several privileges, they are listed only if all of them are missing.
 */
export function missingOperationPrivileges(permissions: PvePermissions): string[] {
  return findMissing(permissions).filter((privilege) => !broadPrivileges.includes(privilege));
}

/** Like {@link missingOperationPrivileges}, for the privileges that only full access has. */
export function missingOptionalPrivileges(permissions: PvePermissions): string[] {
  return findMissing(permissions).filter((privilege) => broadPrivileges.includes(privilege));
}

function findMissing(permissions: PvePermissions): string[] {
  const required = operationNames.flatMap((operation) =>
    requiredPrivileges(operation, { vmid: null, node: null }),
  );
  const missing = required.flatMap(({ privileges, path }) => {
    const granted = path === '/' ? [permissions.get('/')] : [...permissions.values()];
    const isMet = privileges.some((privilege) => granted.some((onPath) => onPath?.has(privilege) === true));
    return isMet ? [] : privileges;
  });
  return [...new Set(missing)].sort();
}
