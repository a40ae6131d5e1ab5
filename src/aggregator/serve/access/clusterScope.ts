import {
  type ClusterLimit,
  canAccessCluster,
  limitedKeyReason,
} from '../../../contract/access/clusterLimit.ts';
import type { Access } from '../../../contract/access/grants.ts';
import type { RouteScope } from '../../../contract/http/routeDefinition.ts';
import type { Permission } from '../../../contract/intent/permissions.ts';
import { authorize } from '../../identity/authorize.ts';
import { narrowAccess } from '../../identity/combineGrants.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { permissionMissing, ReplyError, unknownCluster } from '../replyError.ts';

/** Enforces the {@link RouteScope} of a route for keys that are limited to clusters. */

/** Returns the 403 for a request that affects all clusters. */
export function fleetAccessRequired(): ReplyError {
  return ReplyError.rejection(403, limitedKeyReason, apiErrorMessages.fleetAccessRequired());
}

/** Limits a caller to the clusters in which they have a permission. Throws a 403 if there are none. */
export function requireAccess<Caller extends Access>(caller: Caller, permission: Permission): Caller {
  const narrowed = narrowAccess(caller, permission);
  if (narrowed === null) throw permissionMissing(permission);
  return narrowed;
}

/** Rejects a limited key on a route that is fleet-wide or declares no scope. */
export function requireRouteScope(key: ClusterLimit, scope: RouteScope = 'fleet'): void {
  if (key.clusters !== null && scope === 'fleet') throw fleetAccessRequired();
}

/**
 * Rejects a request whose `cluster` field names a cluster outside the key's limit. The response is the same whether
 * or not that cluster exists.
 *
 * @param inputs the parsed path, query and body.
 */
export function requireClusterAccess(
  key: Access,
  { scope, permission }: { readonly scope?: RouteScope; readonly permission?: Permission | null },
  inputs: readonly unknown[],
): void {
  if (key.clusters === null) return;
  const clusterNames = inputs.flatMap((input) =>
    typeof input === 'object' && input !== null && 'cluster' in input && typeof input.cluster === 'string'
      ? [input.cluster]
      : [],
  );
  if (scope === 'cluster' && clusterNames.length === 0) throw fleetAccessRequired();
  const refused = clusterNames.find((cluster) => !authorize(key, permission ?? 'view', { cluster }));
  if (refused === undefined) return;
  const isVisible = key.grants?.some((grant) => canAccessCluster(grant, refused));
  throw isVisible && permission != null ? permissionMissing(permission) : unknownCluster();
}
