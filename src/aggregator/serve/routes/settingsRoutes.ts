import { type ClusterLimit, canAccessCluster } from '../../../contract/access/clusterLimit.ts';
import { settingsRoutes } from '../../../contract/intent/settings.ts';
import { authorize, wholeFleet } from '../../identity/authorize.ts';
import {
  type Settings,
  SettingsChangeError,
  type SettingsRepository,
} from '../../store/repositories/settingsRepository.ts';
import { fleetAccessRequired } from '../access/clusterScope.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { auditActorOf, identityOf } from './identityRoutes.ts';

/** Registers the routes for the settings that control write access and approvals. */

/** A configured cluster, as the settings refer to it. */
export interface ClusterRef {
  readonly key: string;
  readonly endpointIds: readonly number[];
}

/** Registers the routes for the write settings. Reading requires `view`, and changing requires `admin`. */
export function registerSettingsRoutes(
  registrar: RouteRegistrar,
  settings: SettingsRepository,
  configured: readonly ClusterRef[],
): void {
  registrar.route(settingsRoutes.intentSettings, async (_input, request) =>
    toWire(await settings.read(), configured, identityOf(request)),
  );

  registrar.route(settingsRoutes.changeIntentSettings, async ({ body }, request) => {
    const identity = identityOf(request);
    const { endpoints = [], ...globalSettings } = body;
    if (Object.keys(globalSettings).length > 0 && !authorize(identity, 'admin', wholeFleet))
      throw fleetAccessRequired();
    const clusters = configured.filter(({ key }) => authorize(identity, 'admin', { cluster: key }));
    const unknown = endpoints.find(({ cluster }) => !clusters.some(({ key }) => key === cluster));
    if (unknown !== undefined)
      throw ReplyError.detail(422, [
        {
          type: 'value_error',
          loc: ['body', 'endpoints'],
          msg: apiErrorMessages.unknownClusterInSettings({
            cluster: unknown.cluster,
            clusters: clusters.map(({ key }) => key).join(', '),
          }),
        },
      ]);
    try {
      return toWire(await settings.change(body, auditActorOf(request)), configured, identity);
    } catch (error) {
      if (error instanceof SettingsChangeError) throw ReplyError.rejection(403, error.code, error.message);
      throw error;
    }
  });
}

/** Lists every configured cluster, and also removed clusters that still have a stored setting. */
function toWire(settings: Settings, clusters: readonly ClusterRef[], limit: ClusterLimit) {
  const { endpoints, protection, updated_at_ms: updatedMs, updated_by, ...flags } = settings;
  const keys = new Set([...clusters.map(({ key }) => key), ...endpoints.map(({ cluster }) => cluster)]);
  return {
    ...flags,
    endpoints: [...keys]
      .filter((key) => canAccessCluster(limit, key))
      .map((key) => {
        const setting = endpoints.find(({ cluster }) => cluster === key);
        return {
          cluster: key,
          endpoint_id: clusters.find((cluster) => cluster.key === key)?.endpointIds[0] ?? null,
          allow_writes: setting?.allow_writes === 1,
          protection: protection.get(key) ?? null,
          updated_at: setting === undefined ? null : setting.updated_at_ms / 1000,
          updated_by: setting?.updated_by ?? null,
        };
      }),
    // Hidden from cluster-limited keys, because the latest change may have been to another cluster.
    updated_at: updatedMs === null || limit.clusters !== null ? null : updatedMs / 1000,
    updated_by: limit.clusters === null ? updated_by : null,
  };
}
