import { isRecord } from '../../../base/parseJson.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { type ActualObjects, fieldOf, textOf } from '../../../netbox/actual.ts';
import {
  effectiveSetting,
  endpointFeatureFields,
  featureFields,
  featuresOf,
} from '../../../netbox/pluginFeatures.ts';
import type { PluginEndpoint, SyncOptions } from '../../../netbox/settings.ts';
import { allSettledOrThrow } from '../allSettledOrThrow.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netboxClient.ts';
import { netboxSyncMessages } from '../netboxSyncMessages.ts';
import { relationId } from '../read/listRows.ts';
import { readPluginRecordsOnce } from '../read/readNetBox.ts';
import {
  defaultFields,
  firstDefaultRoles,
  firstDeviceNameTemplate,
  readPluginSettings,
} from './pluginDefaults.ts';
import { mergeSyncOptions, type SyncOptionSources, syncOptionFields, toSyncOptions } from './syncOptions.ts';

/** Reads the Proxmox endpoints of the NetBox plugin, and matches them to clusters. */

/** A Proxmox endpoint in the netbox-proxbox plugin, with its addresses (`host:port`). */
export interface RegisteredEndpoint extends PluginEndpoint {
  readonly addresses: readonly string[];
}

/** The plugin's endpoints, and the options for the clusters that have none. */
export interface PluginConfiguration {
  /** `null` if the plugin is not installed. */
  readonly endpoints: readonly RegisteredEndpoint[] | null;
  readonly syncOptions: SyncOptions;
}

/** The token cannot view the plugin's overwrite flags and sync modes. */
export class SyncOptionsUnreadableError extends Error {
  constructor(rejection: NetBoxRejectionError) {
    super(netboxSyncMessages.syncOptionsUnreadable({ reason: rejection.message }));
  }
}

/**
 * Returns the plugin's Proxmox endpoints with their effective settings.
 *
 * @throws SyncOptionsUnreadableError if the token cannot see the plugin's settings, which may forbid a change
 */
export async function readPluginEndpoints(
  client: NetBoxClient,
  actual: ActualObjects,
  sources: SyncOptionSources,
): Promise<PluginConfiguration> {
  const { followsPlugin = false } = sources;
  const fields = [...defaultFields, ...endpointFeatureFields, ...syncOptionFields];
  const rows = await listEndpoints(client, fields);
  const syncOptions = mergeSyncOptions(sources);
  if (rows === null) return { endpoints: null, syncOptions };
  if (rows instanceof NetBoxRejectionError) throw new SyncOptionsUnreadableError(rows);
  if (rows.length === 0 && !followsPlugin) return { endpoints: [], syncOptions };
  const [globalSettings, nodes] = await allSettledOrThrow([
    readPluginSettings(client, [...new Set([...fields, ...featureFields, 'delete_orphans'])]),
    readPluginRecordsOnce(client, actual, 'pluginNode'),
  ]);
  if (globalSettings instanceof NetBoxRejectionError) throw new SyncOptionsUnreadableError(globalSettings);
  const syncOptionsOf = (row: Readonly<Record<string, unknown>>): SyncOptions =>
    mergeSyncOptions(
      sources,
      toSyncOptions((name) => effectiveSetting(row, globalSettings, name)),
    );
  const endpoints = rows.map((row) => ({
    ...toEndpoint(row),
    deviceNameTemplate: firstDeviceNameTemplate(row, globalSettings) ?? '{node}',
    roles: firstDefaultRoles(row, globalSettings),
    nodeRoles: new Map(
      nodes
        .filter((node) => fieldOf(node, 'endpoint') === row.id)
        .map((node) => [textOf(node, 'name'), firstDefaultRoles(node.row)]),
    ),
    marksOrphans: globalSettings.delete_orphans === true,
    features: featuresOf(row, globalSettings),
    syncOptions: syncOptionsOf(row),
  }));
  return { endpoints, syncOptions: followsPlugin ? syncOptionsOf({}) : syncOptions };
}

function toEndpoint({
  id,
  name,
  domain,
  ip_address: ip,
  port,
  site,
  tenant,
  netbox_cluster: cluster,
}: Readonly<Record<string, unknown>>) {
  const text = (value: unknown): string | null => (typeof value === 'string' && value !== '' ? value : null);
  return {
    id: Number(id),
    name: text(name) ?? '',
    siteSlug: isRecord(site) ? text(site.slug) : null,
    tenantId: isRecord(tenant) && typeof tenant.id === 'number' ? tenant.id : null,
    ...(cluster === undefined ? {} : { ownedClusterId: relationId.parse(cluster) }),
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

/** Returns `null` without the plugin, and the error if NetBox rejects the request. */
async function listEndpoints(
  client: NetBoxClient,
  extraFields: readonly string[],
): Promise<Readonly<Record<string, unknown>>[] | NetBoxRejectionError | null> {
  try {
    const fields = ['id,name,domain,ip_address,port,site,tenant,netbox_cluster', ...extraFields].join();
    return (await client.list('/plugins/proxbox/endpoints/proxmox/', [['fields', fields]])).filter(isRecord);
  } catch (error) {
    if (error instanceof NetBoxRejectionError) return error.status === 404 ? null : error;
    // NetBox responds to an unknown route with an HTML page.
    if (error instanceof HttpFailure && error.httpStatus === 404) return null;
    throw error;
  }
}

function toHostAndPort(url: string): string {
  const { hostname, port, protocol } = new URL(url);
  return `${hostname.replace(/^\[|\]$/g, '')}:${port || (protocol === 'https:' ? 443 : 80)}`;
}
