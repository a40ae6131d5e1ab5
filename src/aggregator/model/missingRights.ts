import type { HiddenPart, MissingRight } from '../../contract/model/missingRight.ts';
import { requiredPrivileges } from '../../contract/operate/privileges.ts';
import { operationNames } from '../../contract/operate/verbs.ts';
import type { PvePermissions } from '../../pve/permissions.ts';

/** Determines which Proxmox privileges a cluster's credential lacks. */

/**
 * The privilege and path that are required to see all of each kind of data, according to the Proxmox API
 * documentation.
 */
const needed: readonly (readonly [part: HiddenPart, privilege: string, path: string])[] = [
  ['guests', 'VM.Audit', '/vms'],
  ['load', 'Sys.Audit', '/nodes'],
  ['storages', 'Datastore.Audit', '/storage'],
  ['pools', 'Pool.Audit', '/pool'],
  ['ha', 'Sys.Audit', '/'],
  ['tasks', 'Sys.Audit', '/'],
];

/** Returns the privileges that are missing for reading the whole cluster. */
export function missingRights(permissions: PvePermissions): MissingRight[] {
  return needed.flatMap(([part, privilege, path]): MissingRight[] => {
    const isGiven = permissions.get(path)?.get(privilege);
    const objects = path === '/' ? [] : [...permissions].filter(([each]) => each.startsWith(`${path}/`));
    // Without propagation, a privilege applies only to the path itself, which is sufficient only for `/`.
    if (isGiven === true || (path === '/' && isGiven !== undefined)) {
      // A role on an object replaces inherited roles.
      const [hidden] = objects.filter(([, privileges]) => !privileges.has(privilege));
      return hidden === undefined ? [] : [{ part, extent: 'some', privilege, path: hidden[0] }];
    }
    const isSome = objects.some(([, privileges]) => privileges.has(privilege));
    return [{ part, extent: isSome ? 'some' : 'all', privilege, path }];
  });
}

/** Returns the privileges for operations that the credential does not have on any relevant path. */
export function missingPrivileges(permissions: PvePermissions): string[] {
  const required = operationNames.flatMap((verb) => requiredPrivileges(verb, { vmid: null, node: null }));
  const missing = required.flatMap(({ privileges, path }) => {
    const granted = path === '/' ? [permissions.get('/')] : [...permissions.values()];
    return privileges.filter((privilege) => !granted.some((onPath) => onPath?.has(privilege) === true));
  });
  return [...new Set(missing)].sort();
}
