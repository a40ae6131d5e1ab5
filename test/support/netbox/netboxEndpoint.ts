import type { FleetSource } from '../../../src/netbox/source.ts';
import type { SimulatedCluster } from '../../../src/simulator/simulator.ts';
import { buildCluster } from '../fleetBuilders.ts';
import { pluginPath } from './netboxFields.ts';
import { fleetOf, type TestFleetOptions } from './netboxFleet.ts';
import type { Row } from './netboxRow.ts';
import type { NetBoxUnderTest } from './netboxUnderTest.ts';

/** Creates Proxmox endpoints and jobs of the NetBox plugin for tests. */

export const endpointHost = 'pve1.example.net';
const clustersPath = '/virtualization/clusters/';

/** Registers the cluster of {@link registeredFleet} with the plugin, and returns the endpoint ID. */
export function registerEndpoint(netbox: NetBoxUnderTest, overrides: object = {}): Promise<number> {
  return netbox.put(`${pluginPath}/endpoints/proxmox/`, {
    name: 'prod',
    domain: endpointHost,
    port: 8006,
    mode: 'undefined',
    username: 'root@pam',
    token_name: 'netbox',
    token_value: '00000000-0000-0000-0000-000000000000',
    ...overrides,
  });
}

/** Creates a cluster that is linked to an endpoint as the cluster `prod`, in the way that the plugin's version allows. */
export async function putLinkedCluster(
  netbox: NetBoxUnderTest,
  endpoint: number,
  fields: Row,
): Promise<number> {
  const record = { name: 'prod', mode: 'cluster' };
  const [row = {}] = await netbox.all(`${pluginPath}/endpoints/proxmox/`);
  if (!('netbox_cluster' in row)) {
    const id = await netbox.put(clustersPath, fields);
    await netbox.put(`${pluginPath}/proxmox-clusters/`, { ...record, endpoint, netbox_cluster: id });
    return id;
  }
  await netbox.post(`${pluginPath}/endpoints/proxmox/${endpoint}/sync-cluster/`, {
    ...record,
    cluster_type: fields.type,
  });
  const id = Number((await netbox.getByName(clustersPath, record.name)).id);
  await netbox.change(clustersPath, id, fields);
  return id;
}

/** Registers simulated clusters with the plugin, and returns their endpoint IDs. */
export async function registerClusters(
  netbox: NetBoxUnderTest,
  clusters: readonly SimulatedCluster[],
): Promise<number[]> {
  const address = await netbox.put('/ipam/ip-addresses/', { address: '127.0.0.1/8' });
  const ids: number[] = [];
  for (const { name, url, token } of clusters) {
    const [username, tokenName, secret] = token.split(/[!=]/);
    ids.push(
      await registerEndpoint(netbox, {
        name,
        domain: 'localhost',
        ip_address: address,
        port: Number(new URL(url).port),
        verify_ssl: false,
        mode: 'cluster',
        username,
        token_name: tokenName,
        token_value: secret,
      }),
    );
  }
  return ids;
}

/** Builds a fleet whose cluster has the address that {@link registerEndpoint} uses. */
export function registeredFleet(
  guests: NonNullable<TestFleetOptions['guests']>,
  overrides: TestFleetOptions = {},
): FleetSource {
  const endpoints = buildCluster('prod').endpoints.map((endpoint) => ({
    ...endpoint,
    url: `https://${endpointHost}:8006`,
  }));
  return fleetOf({ cluster: { endpoints }, guests, ...overrides });
}

/** Adds a plugin job to the stand-in. By default, it is a running Full Update of all endpoints. */
export function addPluginJob(
  { standIn }: NetBoxUnderTest,
  parameters: object = {},
  status = 'running',
): void {
  if (standIn === null) throw new Error('a real NetBox lists its own jobs');
  const params = {
    sync_types: ['all'],
    sync_type: 'all',
    proxmox_endpoint_ids: [],
    netbox_endpoint_ids: [],
    netbox_vm_ids: [],
    batch_object_type: null,
    batch_object_ids: [],
    ...parameters,
  };
  const { jobs } = standIn.tables;
  jobs.push({ id: jobs.length + 1, status: { value: status }, data: { proxbox_sync: { params } } });
}
