import type { FleetRecords } from '../../contract/model/fleet.ts';
import { fieldOf, isRecord, type PresentObjects, textOf } from '../../netbox/present.ts';
import { type NetBoxClient, NetBoxRefusal } from './netboxClient.ts';
import { readClusterRecords } from './readNetBox.ts';

/** Numbers of the Proxmox endpoints that the plugin netbox-proxbox has, by address (`host:port`). */
export type RegisteredEndpoints = ReadonlyMap<string, ReadonlySet<number>>;

export async function readPluginEndpoints(client: NetBoxClient): Promise<RegisteredEndpoints> {
  const byAddress = new Map<string, Set<number>>();
  for (const { id, domain, ip_address: ip, port } of await listEndpoints(client))
    for (const host of [domain, isRecord(ip) ? ip.address : null])
      if (typeof host === 'string' && host !== '')
        add(byAddress, `${host.split('/', 1)[0]?.toLowerCase()}:${port ?? 8006}`, Number(id));
  return byAddress;
}

/**
 * Number of the endpoint of each cluster: the one at an address of the cluster, else the one for which the plugin knows a cluster
 * of that name. Clusters without one, or with several, are left out.
 */
export async function endpointsOfClusters(
  client: NetBoxClient,
  registered: RegisteredEndpoints,
  { clusters, nodes }: Pick<FleetRecords, 'clusters' | 'nodes'>,
  present: PresentObjects,
): Promise<ReadonlyMap<string, number>> {
  if (registered.size === 0) return new Map();
  const found = new Map(
    clusters.map(({ key, endpoints }): [string, number[]] => {
      const places = [
        ...endpoints.map(({ url }) => addressOf(url)),
        ...nodes.filter(({ cluster }) => cluster === key).map(({ ip }) => `${ip}:8006`),
      ];
      return [key, [...new Set(places.flatMap((place) => [...(registered.get(place) ?? [])]))]];
    }),
  );
  if ([...found.values()].some((ids) => ids.length === 0)) {
    const byName = new Map<string, Set<number>>();
    for (const record of await readClusterRecords(client, present))
      add(byName, textOf(record, 'name'), Number(fieldOf(record, 'endpoint')));
    for (const { key, name } of clusters)
      if (found.get(key)?.length === 0) found.set(key, [...(byName.get(name) ?? [])]);
  }
  return new Map(
    [...found].flatMap(([key, [one, ...others]]): [string, number][] =>
      one === undefined || others.length > 0 ? [] : [[key, one]],
    ),
  );
}

/** None for a token that may not see them, which keeps the rest of NetBox all the same. */
async function listEndpoints(client: NetBoxClient): Promise<Readonly<Record<string, unknown>>[]> {
  try {
    const fields = 'id,domain,ip_address,port';
    return (await client.list('/plugins/proxbox/endpoints/proxmox/', [['fields', fields]])).filter(isRecord);
  } catch (error) {
    if (error instanceof NetBoxRefusal) return [];
    throw error;
  }
}

function add(map: Map<string, Set<number>>, key: string, id: number): void {
  map.set(key, (map.get(key) ?? new Set()).add(id));
}

function addressOf(url: string): string {
  const { hostname, port, protocol } = new URL(url);
  return `${hostname.replace(/^\[|\]$/g, '')}:${port || (protocol === 'https:' ? 443 : 80)}`;
}
