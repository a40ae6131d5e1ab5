import { isRecord } from '../../../base/parseJson.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import { overwriteParameters, syncModes } from '../../../contract/plugin/stageRoutes.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { type ActualObjects, fieldOf, textOf } from '../../../netbox/actual.ts';
import {
  effectiveSetting,
  endpointFeatureFields,
  featureFields,
  featuresOf,
} from '../../../netbox/pluginFeatures.ts';
import type { PluginEndpoint, PluginSyncOptions } from '../../../netbox/settings.ts';
import { allSettledOrThrow } from '../allSettledOrThrow.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netboxClient.ts';
import { netboxSyncMessages } from '../netboxSyncMessages.ts';
import { readPluginRecordsOnce } from '../read/readNetBox.ts';
import {
  defaultFields,
  firstDefaultRoles,
  firstDeviceNameTemplate,
  readPluginSettings,
} from './pluginDefaults.ts';

/** Reads the Proxmox endpoints of the NetBox plugin, and matches them to clusters. */

/** A Proxmox endpoint in the netbox-proxbox plugin, with its addresses (`host:port`). */
export interface RegisteredEndpoint extends PluginEndpoint {
  readonly addresses: readonly string[];
}

/** The token cannot view the plugin's overwrite flags and sync modes. */
export class SyncOptionsUnreadableError extends Error {}

/**
 * Returns the plugin's Proxmox endpoints with their effective settings, or `null` if the plugin is not installed.
 *
 * @param withSyncOptions whether to include the overwrite flags and sync modes
 * @throws SyncOptionsUnreadableError if those are requested but not visible, because guessing could overwrite user data
 */
export async function readPluginEndpoints(
  client: NetBoxClient,
  actual: ActualObjects,
  withSyncOptions: boolean,
): Promise<RegisteredEndpoint[] | null> {
  const fields = [
    ...new Set([...defaultFields, ...endpointFeatureFields, ...(withSyncOptions ? syncOptionFields : [])]),
  ];
  const rows = await listEndpoints(client, fields);
  if (rows === null) return null;
  if (rows.length === 0 && !withSyncOptions) return [];
  const [settings, nodes] = await allSettledOrThrow([
    readPluginSettings(client, [...new Set([...fields, ...featureFields, 'delete_orphans'])]),
    readPluginRecordsOnce(client, actual, 'pluginNode'),
  ]);
  const isRejected = settings instanceof NetBoxRejectionError;
  if (isRejected && withSyncOptions)
    throw new SyncOptionsUnreadableError(
      netboxSyncMessages.syncOptionsUnreadable({ reason: settings.message }),
    );
  const globalSettings = isRejected ? {} : settings;
  return rows.map((row) => ({
    ...toEndpoint(row),
    deviceNameTemplate: firstDeviceNameTemplate(row, globalSettings) ?? (isRejected ? null : '{node}'),
    roles: firstDefaultRoles(row, globalSettings),
    nodeRoles: new Map(
      nodes
        .filter((node) => fieldOf(node, 'endpoint') === row.id)
        .map((node) => [textOf(node, 'name'), firstDefaultRoles(node.row)]),
    ),
    marksOrphans: globalSettings.delete_orphans === true,
    features: featuresOf(row, globalSettings),
    settingsError: isRejected ? settings.message : null,
    ...(withSyncOptions ? { syncOptions: resolveSyncOptions(row, globalSettings) } : {}),
  }));
}

function toEndpoint({
  id,
  name,
  domain,
  ip_address: ip,
  port,
  site,
  tenant,
}: Readonly<Record<string, unknown>>) {
  const text = (value: unknown): string | null => (typeof value === 'string' && value !== '' ? value : null);
  return {
    id: Number(id),
    name: text(name) ?? '',
    siteSlug: isRecord(site) ? text(site.slug) : null,
    tenantId: isRecord(tenant) && typeof tenant.id === 'number' ? tenant.id : null,
    addresses: [text(domain), isRecord(ip) ? text(ip.address) : null].flatMap((host) =>
      host === null ? [] : `${host.split('/', 1)[0]?.toLowerCase()}:${port ?? 8006}`,
    ),
  };
}

/**
 * Matches each cluster to an endpoint by address, or else by the cluster name in the plugin's records. Clusters with
 * no match or with several are omitted.
 */
export async function matchClusterEndpoints(
  client: NetBoxClient,
  registered: readonly RegisteredEndpoint[],
  { clusters, nodes }: Pick<FleetRecords, 'clusters' | 'nodes'>,
  actual: ActualObjects,
): Promise<ReadonlyMap<string, PluginEndpoint>> {
  const found = new Map<string, PluginEndpoint>();
  if (registered.length === 0) return found;
  const byName = async (name: string): Promise<RegisteredEndpoint[]> => {
    const records = (await readPluginRecordsOnce(client, actual, 'pluginCluster')).filter(
      (record) => textOf(record, 'name') === name,
    );
    return registered.filter(({ id }) => records.some((record) => fieldOf(record, 'endpoint') === id));
  };
  const endpointsWithAddress = (targets: readonly string[]): RegisteredEndpoint[] =>
    registered.filter(({ addresses }) => addresses.some((address) => targets.includes(address)));
  const configuredAddresses = ({ endpoints }: (typeof clusters)[number]): string[] =>
    endpoints.map(({ url }) => toHostAndPort(url));
  const byUrl = new Set(endpointsWithAddress(clusters.flatMap(configuredAddresses)));
  const distinct = new Set(clusters.filter(({ duplicateOf }) => duplicateOf === null).map(({ key }) => key));
  for (const cluster of clusters) {
    const { key, name } = cluster;
    // Identically configured sites can use the same private addresses.
    const otherClusterIps = new Set(
      nodes.filter((node) => node.cluster !== key && distinct.has(node.cluster)).map(({ ip }) => ip),
    );
    const nodeAddresses = nodes
      .filter((node) => node.cluster === key && !otherClusterIps.has(node.ip))
      .map(({ ip }) => `${ip}:8006`);
    const byConfiguredUrl = endpointsWithAddress(configuredAddresses(cluster));
    const candidates =
      byConfiguredUrl.length > 0
        ? byConfiguredUrl
        : endpointsWithAddress(nodeAddresses).filter((endpoint) => !byUrl.has(endpoint));
    const [first, other] = candidates.length > 0 ? candidates : await byName(name);
    if (first !== undefined && other === undefined) found.set(key, first);
  }
  return found;
}

/** Returns no endpoints if the token cannot view them, so that the rest of the sync still works. */
async function listEndpoints(
  client: NetBoxClient,
  extraFields: readonly string[],
): Promise<Readonly<Record<string, unknown>>[] | null> {
  try {
    const fields = ['id,name,domain,ip_address,port,site,tenant', ...extraFields].join();
    return (await client.list('/plugins/proxbox/endpoints/proxmox/', [['fields', fields]])).filter(isRecord);
  } catch (error) {
    if (error instanceof NetBoxRejectionError) return error.status === 404 ? null : [];
    // NetBox responds to an unknown route with an HTML page.
    if (error instanceof HttpFailure && error.httpStatus === 404) return null;
    throw error;
  }
}

function toHostAndPort(url: string): string {
  const { hostname, port, protocol } = new URL(url);
  return `${hostname.replace(/^\[|\]$/g, '')}:${port || (protocol === 'https:' ? 443 : 80)}`;
}

type Row = Readonly<Record<string, unknown>>;

const flags = Object.keys(overwriteParameters.shape);
const modes = Object.keys(syncModes.shape);

/** The plugin's overwrite flags and sync modes. An empty value on an endpoint inherits the global setting. */
const syncOptionFields = [...flags, ...modes];

/** Returns an endpoint's effective overwrite flags and disabled sync modes. */
function resolveSyncOptions(endpoint: Row, globalSettings: Row): PluginSyncOptions {
  const setting = (name: string): unknown => effectiveSetting(endpoint, globalSettings, name);
  return {
    overwrite: Object.fromEntries(
      flags.flatMap((name) =>
        typeof setting(name) === 'boolean' ? [[name.replace('overwrite_', ''), setting(name)]] : [],
      ),
    ),
    disabledModes: modes.filter((name) => setting(name) === 'disabled'),
  };
}
