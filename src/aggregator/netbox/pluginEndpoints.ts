import type { FleetRecords } from '../../contract/model/fleet.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { endpointFeatureFields, featureFields, featuresOf } from '../../netbox/pluginFeatures.ts';
import { fieldOf, isRecord, type PresentObjects, textOf } from '../../netbox/present.ts';
import type { PluginEndpoint } from '../../netbox/settings.ts';
import { type NetBoxClient, NetBoxRefusal } from './netboxClient.ts';
import { choiceFields, choicesOf } from './pluginChoices.ts';
import { defaultFields, deviceNameIn, readPluginSettings, rolesIn } from './pluginDefaults.ts';
import { readRecords } from './readNetBox.ts';
import { settled } from './settled.ts';

/** A Proxmox endpoint that the plugin netbox-proxbox has, with its addresses (`host:port`). */
export interface RegisteredEndpoint extends PluginEndpoint {
  readonly addresses: readonly string[];
}

/** The token may not see what the plugin's settings allow. */
export class UnreadChoices extends Error {}

/**
 * The plugin's Proxmox endpoints, each with what its general settings and its nodes say; `null` where NetBox has no such plugin.
 *
 * @param withChoices whether what may be written of each is wanted too
 * @throws UnreadChoices when that is wanted and the token may not see it: nothing may be overwritten by guess
 */
export async function readPluginEndpoints(
  client: NetBoxClient,
  present: PresentObjects,
  withChoices: boolean,
): Promise<RegisteredEndpoint[] | null> {
  const fields = [
    ...new Set([...defaultFields, ...endpointFeatureFields, ...(withChoices ? choiceFields : [])]),
  ];
  const rows = await listEndpoints(client, fields);
  if (rows === null) return null;
  if (rows.length === 0 && !withChoices) return [];
  const [settings, nodes] = await settled([
    readPluginSettings(client, [...new Set([...fields, ...featureFields, 'delete_orphans'])]),
    readRecords(client, present, 'pluginNode'),
  ]);
  const isRefused = settings instanceof NetBoxRefusal;
  if (isRefused && withChoices)
    throw new UnreadChoices(
      `the settings of the plugin, which say what may be overwritten, cannot be read: ${settings.message} Let the token view them`,
    );
  const general = isRefused ? {} : settings;
  return rows.map((row) => ({
    ...toEndpoint(row),
    deviceName: deviceNameIn(row, general) ?? (isRefused ? null : '{node}'),
    roles: rolesIn(row, general),
    nodeRoles: new Map(
      nodes
        .filter((node) => fieldOf(node, 'endpoint') === row.id)
        .map((node) => [textOf(node, 'name'), rolesIn(node.row)]),
    ),
    isSweepOn: general.delete_orphans === true,
    features: featuresOf(row, general),
    unreadSettings: isRefused ? settings.message : null,
    ...(withChoices ? { choices: choicesOf(row, general) } : {}),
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
 * The endpoint of each cluster: the one at an address of the cluster, else the one for which the plugin knows a cluster of that
 * name. Clusters without one, or with several, are left out.
 */
export async function endpointsOfClusters(
  client: NetBoxClient,
  registered: readonly RegisteredEndpoint[],
  { clusters, nodes }: Pick<FleetRecords, 'clusters' | 'nodes'>,
  present: PresentObjects,
): Promise<ReadonlyMap<string, PluginEndpoint>> {
  const found = new Map<string, PluginEndpoint>();
  if (registered.length === 0) return found;
  const byName = async (name: string): Promise<RegisteredEndpoint[]> => {
    const records = (await readRecords(client, present, 'pluginCluster')).filter(
      (record) => textOf(record, 'name') === name,
    );
    return registered.filter(({ id }) => records.some((record) => fieldOf(record, 'endpoint') === id));
  };
  const at = (places: readonly string[]): RegisteredEndpoint[] =>
    registered.filter(({ addresses }) => addresses.some((address) => places.includes(address)));
  const urlsOf = ({ endpoints }: (typeof clusters)[number]): string[] =>
    endpoints.map(({ url }) => addressOf(url));
  const byUrl = new Set(at(clusters.flatMap(urlsOf)));
  const distinct = new Set(clusters.filter(({ duplicateOf }) => duplicateOf === null).map(({ key }) => key));
  for (const cluster of clusters) {
    const { key, name } = cluster;
    // Sites that were set up alike have the same private addresses.
    const ofOthers = new Set(
      nodes.filter((node) => node.cluster !== key && distinct.has(node.cluster)).map(({ ip }) => ip),
    );
    const ofNodes = nodes
      .filter((node) => node.cluster === key && !ofOthers.has(node.ip))
      .map(({ ip }) => `${ip}:8006`);
    const named = at(urlsOf(cluster));
    const there = named.length > 0 ? named : at(ofNodes).filter((endpoint) => !byUrl.has(endpoint));
    const [one, other] = there.length > 0 ? there : await byName(name);
    if (one !== undefined && other === undefined) found.set(key, one);
  }
  return found;
}

/** None for a token that may not see them, which keeps the rest of NetBox all the same. */
async function listEndpoints(
  client: NetBoxClient,
  more: readonly string[],
): Promise<Readonly<Record<string, unknown>>[] | null> {
  try {
    const fields = ['id,name,domain,ip_address,port,site,tenant', ...more].join();
    return (await client.list('/plugins/proxbox/endpoints/proxmox/', [['fields', fields]])).filter(isRecord);
  } catch (error) {
    if (error instanceof NetBoxRefusal) return error.status === 404 ? null : [];
    // NetBox answers a route that it has not with a web page.
    if (error instanceof HttpFailure && error.httpStatus === 404) return null;
    throw error;
  }
}

function addressOf(url: string): string {
  const { hostname, port, protocol } = new URL(url);
  return `${hostname.replace(/^\[|\]$/g, '')}:${port || (protocol === 'https:' ? 443 : 80)}`;
}
