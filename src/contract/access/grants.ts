import type { Permission } from '../intent/permissions.ts';
import { type ClusterLimit, canAccessCluster } from './clusterLimit.ts';

/** Permissions that differ from cluster to cluster. */

/** Permissions that apply to all of the listed clusters. */
export interface Grant extends ClusterLimit {
  readonly permissions: readonly Permission[];
}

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
