import { type Access, type Grant, hasPermission } from '../../contract/access/grants.ts';
import { type Permission, permissions } from '../../contract/intent/permissions.ts';

/** Returns the access that grants give to the clusters in which they include a permission, or `null` if there are none. */
export function combineGrants(grants: readonly Grant[], permission: Permission = 'view'): Access | null {
  const matching = grants.filter((grant) => grant.permissions.includes(permission));
  if (matching.length === 0) return null;
  const isUnlimited = matching.some((grant) => grant.clusters === null);
  const clusters = isUnlimited ? null : [...new Set(matching.flatMap((grant) => grant.clusters ?? []))];
  const common = permissions.filter((candidate) =>
    (clusters ?? [null]).every((cluster) => hasPermission({ permissions: [], grants }, candidate, cluster)),
  );
  return { permissions: common, clusters, grants };
}

/** Limits a caller to the clusters in which they have a permission. Returns `null` if there are none. */
export function narrowAccess<Caller extends Access>(caller: Caller, permission: Permission): Caller | null {
  if (caller.permissions.includes(permission)) return caller;
  const narrowed = combineGrants(caller.grants ?? [], permission);
  return narrowed && { ...caller, ...narrowed };
}
