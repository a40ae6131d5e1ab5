import type { FastifyRequest } from 'fastify';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type {
  PluginNetBoxEndpoint,
  PluginNetBoxRow,
  PluginProxmoxRow,
} from '../../contract/plugin/pluginEndpoints.ts';
import {
  pluginNetBoxEndpointSchema,
  pluginProxmoxEndpointSchema,
} from '../../contract/plugin/pluginEndpoints.ts';
import { pluginRoutes } from '../../contract/plugin/pluginRoutes.ts';
import type { SelectorQuery } from '../../contract/wire/proxboxApiRoutes.ts';
import { pveApi } from '../../pve/api/pveApi.ts';
import { clusterMode } from '../../pve/clusterStatus.ts';
import type { PveClusterReader } from '../collect/endpoints/clusterReader.ts';
import { ReplyError } from '../serve/replyError.ts';
import type { RouteRegistrar } from '../serve/routeRegistrar.ts';
import { auditActorOf } from '../serve/routes/identityRoutes.ts';
import type { PluginRecord } from '../store/records/pluginRecord.ts';
import type { Plugin } from './plugin.ts';
import { pluginBackendMessages } from './pluginBackendMessages.ts';
import { registerProxmoxReads } from './registerProxmoxReads.ts';
import { RegistrationError } from './registrationError.ts';
import { registerFullUpdate } from './stages/registerFullUpdate.ts';
import { registerObjectSync } from './stages/registerObjectSync.ts';
import { registerStageRoutes } from './stages/registerStageRoutes.ts';
import { storageRows } from './storageRows.ts';

/** Registers the backend routes that the NetBox plugin calls, apart from the HA routes. */
export function registerPluginRoutes(
  registrar: RouteRegistrar,
  plugin: Plugin,
  options: { readonly clock: Clock; readonly logger: Logger },
): void {
  registerStageRoutes(registrar, { ...options, plugin, runner: plugin.stages });
  registerFullUpdate(registrar, { ...options, plugin, runner: plugin.stages });
  registerObjectSync(registrar, plugin);
  registerProxmoxReads(registrar, plugin);
  const { endpoints, netbox, settings } = plugin;
  const toRows = async (records: readonly PluginRecord[]): Promise<PluginProxmoxRow[]> => {
    const { netbox_to_proxmox_enabled: isEnabled, endpoints: endpointSettings } = await settings.read();
    return records.map(({ id, cluster, fields }) => ({
      ...pluginProxmoxEndpointSchema.parse(fields),
      id,
      enabled: fields.enabled !== false,
      allow_writes:
        isEnabled &&
        endpointSettings.some((setting) => setting.cluster === cluster && setting.allow_writes === 1),
    }));
  };
  const toRow = async (record: PluginRecord): Promise<PluginProxmoxRow | undefined> =>
    (await toRows([record]))[0];

  registrar.route(pluginRoutes.pluginEndpoints, async () => toRows(await endpoints.list()));
  registrar.route(pluginRoutes.pluginEndpoint, async ({ params }) => {
    const record = (await endpoints.list()).find(({ id }) => id === params.id);
    if (record === undefined)
      throw ReplyError.detail(404, pluginBackendMessages.endpointNotFound({ id: params.id }));
    return toRow(record);
  });
  registrar.route(pluginRoutes.registerEndpoint, ({ body }, request) =>
    mapRegistrationErrors(async () => toRow(await endpoints.create(body, auditActorOf(request)))),
  );
  registrar.route(pluginRoutes.updateEndpoint, ({ params, body }, request) =>
    mapRegistrationErrors(async () => toRow(await endpoints.update(params.id, body, auditActorOf(request)))),
  );

  registrar.route(pluginRoutes.pluginNetBox, async () => {
    const record = await netbox.find();
    return record === null ? [] : [toNetBoxRow(record)];
  });
  // Every sync job starts with this request. Discard cached NetBox data, because the plugin writes its own records
  // before the first stage.
  const saveNetBox = (
    { body }: { readonly body: Partial<PluginNetBoxEndpoint> },
    request: FastifyRequest,
  ) => {
    plugin.stages.startNewJob();
    return mapRegistrationErrors(async () => {
      const record = await netbox.save(body, auditActorOf(request));
      await endpoints.disableBlocked(auditActorOf(request));
      return toNetBoxRow(record);
    });
  };
  registrar.route(pluginRoutes.registerNetBox, saveNetBox);
  registrar.route(pluginRoutes.updateNetBox, saveNetBox);

  registrar.route(pluginRoutes.encryptionStatus, async () => ({
    attestation_version: 1 as const,
    active_key_source: 'env' as const,
    encrypted_credentials_verified: (await endpoints.canDecryptAll()) && (await netbox.canDecrypt()),
  }));

  for (const route of [pluginRoutes.setupStatus, pluginRoutes.repairSetup])
    registrar.route(route, async () => {
      const error = await plugin.checkNetBox();
      return {
        ok: error === null,
        detail: error ?? pluginBackendMessages.tokenAccepted(),
      };
    });

  /** Queries each selected cluster. Clusters that fail are omitted, unless all of them fail. */
  const queryEach = async <T>(
    request: FastifyRequest,
    query: SelectorQuery,
    fetch: (reader: PveClusterReader) => Promise<T>,
  ): Promise<T[]> => {
    const keys = new Set((await registrar.select(request, query)).map(({ key }) => key));
    const readers = plugin.clusters.readers.filter(({ key }) => keys.has(key));
    const responses = await Promise.allSettled(readers.map(fetch));
    const successes = responses.flatMap((attempt) => (attempt.status === 'fulfilled' ? [attempt.value] : []));
    const [firstError] = responses.flatMap((attempt) =>
      attempt.status === 'rejected' ? [attempt.reason] : [],
    );
    if (successes.length === 0 && firstError !== undefined)
      throw ReplyError.application(
        502,
        pluginBackendMessages.noResponse({ clusters: [...keys].join(', ') }),
        firstError instanceof Error ? firstError.message : null,
      );
    return successes;
  };
  registrar.route(pluginRoutes.proxmoxVersion, ({ query }, request) =>
    queryEach(request, query, async (reader) => ({
      [await reader.name()]: await reader.endpoints.getWithoutFailover(pveApi.version.template),
    })),
  );
  registrar.route(pluginRoutes.proxmoxStorage, ({ query }, request) =>
    queryEach(request, query, async (reader) => {
      const [name, configured, resources] = await Promise.all([
        reader.name(),
        reader.endpoints.getWithoutFailover(pveApi.storages.template),
        reader.endpoints.getWithoutFailover(pveApi.resources.template),
      ]);
      return { [name]: storageRows(name, configured, resources) };
    }),
  );
  registrar.route(pluginRoutes.proxmoxSessions, ({ query }, request) =>
    queryEach(request, query, async (reader) => {
      const [version, status] = await Promise.all([
        reader.endpoints.getWithoutFailover(pveApi.version.template),
        reader.read('status'),
      ]);
      const [address] = reader.addresses;
      const record = (await endpoints.list()).find(({ cluster }) => cluster === reader.key);
      return {
        ip_address: record?.fields.ip_address ?? address?.host ?? null,
        domain: record?.fields.domain ?? null,
        http_port: record?.fields.port ?? address?.port ?? null,
        user: record?.fields.username ?? null,
        name: await reader.name(),
        mode: status.state === 'read' ? clusterMode(status.parsed.rows, status.parsed.dropped) : 'undefined',
        proxmox_version: version,
      };
    }),
  );

  // An empty list leaves NetBox unchanged. Listing a cluster would make the plugin clear that cluster's data.
  registrar.route(pluginRoutes.firewallSummary, () => []);
  registrar.route(pluginRoutes.cpuModels, () => []);
}

function toNetBoxRow({ id, fields }: PluginRecord): PluginNetBoxRow {
  return { ...pluginNetBoxEndpointSchema.parse(fields), id, enabled: fields.enabled !== false };
}

async function mapRegistrationErrors<T>(attempt: () => Promise<T>): Promise<T> {
  try {
    return await attempt();
  } catch (error) {
    if (!(error instanceof RegistrationError)) throw error;
    throw error.code === 'unknown'
      ? ReplyError.detail(404, error.message)
      : ReplyError.application(422, error.message);
  }
}
