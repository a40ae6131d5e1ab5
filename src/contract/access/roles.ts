import * as z from 'zod';
import { type Permission, permissions } from '../intent/permissions.ts';
import { rolePermissions } from './rolePermissions.ts';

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
