import { accessRoutes } from '../../../contract/access/accessRoutes.ts';
import { featureNames } from '../../../contract/config/accessLevels.ts';
import { type AccessFacts, checkAccess, readTokenFacts } from '../../changes/facts/access/checkAccess.ts';
import { ClusterProbe } from '../../changes/facts/cluster/clusterProbe.ts';
import type { IntentService } from '../../changes/workflows/intentService.ts';
import { authorize } from '../../identity/authorize.ts';
import type { Store } from '../../store/store.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { resolveCluster, translateErrors } from './changeRequests.ts';
import { identityOf } from './identityRoutes.ts';

/** Registers the route that lists the rights that a caller lacks in a cluster. */
export function registerClusterAccessRoute(
  registrar: RouteRegistrar,
  intent: IntentService,
  { settings }: Store,
): void {
  registrar.route(
    accessRoutes.clusterAccess,
    translateErrors(async ({ params, query }, request) => {
      const { key: cluster, api, users } = resolveCluster(intent, params, request);
      const [token, switches] = await Promise.all([readTokenFacts(new ClusterProbe(api)), settings.read()]);
      const facts: AccessFacts = {
        token,
        tokenIds: [...new Set(users)],
        onlyMyGuests: api.onlyMyGuests === true,
        isWritable:
          switches.netbox_to_proxmox_enabled &&
          switches.endpoints.some((row) => row.cluster === cluster && row.allow_writes === 1),
        has: (permission) => authorize(identityOf(request), permission, { cluster }),
      };
      return {
        checks: (query.for === undefined ? featureNames : [query.for]).map((need) =>
          checkAccess(need, facts),
        ),
      };
    }),
  );
}
