import * as z from 'zod';
import { type ClusterLimit, canAccessCluster } from '../clusterLimit.ts';
import { type Permission, permissionSchema, permissions } from '../intent/permissions.ts';
import { lenientRows } from '../lenient.ts';

/** Permissions that differ from cluster to cluster. */

/** Permissions that apply to all of the listed clusters. */
export interface Grant extends ClusterLimit {
  readonly permissions: readonly Permission[];
}

export const grantSchema = z.object({
  permissions: lenientRows(permissionSchema),
  clusters: z
    .array(z.string())
    .nullable()
    .describe('The clusters that the permissions apply to, or null for all.'),
});

/**
 * What a caller may do. `permissions` holds only those that apply to every one of `clusters`, so code that ignores
 * `grants` can refuse too much, but never allow too much.
 */
export interface Access extends Grant {
  /** One grant per mapped group of a person. A key has none. */
  readonly grants?: readonly Grant[] | undefined;
}

type Granted = Pick<Access, 'permissions' | 'grants'>;

/** Whether a caller has a permission in a cluster that they can access. With `null`, it must apply to all of them. */
export function hasPermission(access: Granted, permission: string, cluster: string | null): boolean {
  const applicable = (access.grants ?? []).filter((grant) => canAccessCluster(grant, cluster));
  return [access, ...applicable].some((grant) => grant.permissions.some((granted) => granted === permission));
}

/** Whether a caller has a permission in at least one cluster. */
export function hasPermissionAnywhere(access: Granted, permission: Permission): boolean {
  return [access, ...(access.grants ?? [])].some((grant) => grant.permissions.includes(permission));
}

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
