import * as z from 'zod';
import { type Permission, permissions } from '../intent/permissions.ts';

/** Roles: named sets of permissions, for keys and for the groups of an identity provider. */

export const roles = [
  'viewer',
  'operator',
  'approver',
  'administrator',
  'job_manager',
  'storage_manager',
] as const;
export type Role = (typeof roles)[number];

export const roleListSchema = z.array(z.enum(roles)).min(1).max(roles.length);

const operator: readonly Permission[] = [
  'view',
  'intent_create_vm',
  'intent_update_vm',
  'intent_delete_vm',
  'intent_create_lxc',
  'intent_update_lxc',
  'intent_delete_lxc',
  'operate_guests',
  'operate_nodes',
  'manage_ha',
  'open_console',
  'update_netbox',
];

/**
 * No role has `netbox_plugin`, so a signed-in person is never taken for NetBox. A released role never gains a permission,
 * because the keys in a configuration file would gain it too.
 */
const rolePermissions: Readonly<Record<Role, readonly Permission[]>> = {
  viewer: ['view'],
  operator,
  approver: ['view', 'authorize_deletion_request'],
  administrator: [...operator, 'authorize_deletion_request', 'admin'],
  job_manager: ['view', 'manage_jobs'],
  storage_manager: ['view', 'delete_volumes'],
};

/** Returns the listed permissions together with those of the listed roles. */
export function expandRoles(source: {
  readonly roles?: readonly Role[] | undefined;
  readonly permissions?: readonly Permission[] | undefined;
}): Permission[] {
  const ofRoles = (source.roles ?? []).flatMap((role) => rolePermissions[role]);
  return [...new Set([...ofRoles, ...(source.permissions ?? [])])];
}

/** Returns the shortest description of a set of permissions: the roles that it contains, then the remaining permissions. */
export function summarizeAsRoles(granted: readonly Permission[]): (Role | Permission)[] {
  const found: Role[] = [];
  for (const role of [
    'administrator',
    'operator',
    'approver',
    'job_manager',
    'storage_manager',
    'viewer',
  ] as const) {
    const covered = expandRoles({ roles: found });
    const needed = rolePermissions[role];
    if (needed.every((item) => granted.includes(item)) && needed.some((item) => !covered.includes(item)))
      found.push(role);
  }
  const covered = expandRoles({ roles: found });
  return [...found, ...permissions.filter((item) => granted.includes(item) && !covered.includes(item))];
}
