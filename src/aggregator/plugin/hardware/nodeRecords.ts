import * as z from 'zod';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import {
  httpStatusOf,
  listRows,
  listRowsByIds,
  nullIfUnavailable,
  optionalNumber,
  optionalText,
  relationId,
} from '../../netbox/read/listRows.ts';

/** Reads the NetBox devices and SSH credentials that hardware discovery needs. */

/** The NetBox API paths that hardware discovery writes to. */
export const hardwarePaths = {
  device: '/dcim/devices/',
  deviceState: '/plugins/proxbox/sync-state/devices/',
  interface: '/dcim/interfaces/',
  interfaceState: '/plugins/proxbox/sync-state/interfaces/',
  mac: '/dcim/mac-addresses/',
} as const;

const credentialsPath = '/plugins/proxbox/ssh-credentials/';
const address = z.object({ address: z.string() }).nullable().catch(null);

const nodeSchema = z.object({
  id: z.number(),
  name: z.string(),
  endpoint: relationId,
  netbox_device: relationId,
  ip_address: optionalText,
});
const deviceSchema = z.object({
  id: z.number(),
  serial: optionalText,
  primary_ip4: address,
  primary_ip6: address,
});
const deviceStateSchema = z.object({
  id: z.number(),
  device: relationId,
  hardware_chassis_serial: optionalText,
  hardware_chassis_manufacturer: optionalText,
  hardware_chassis_product: optionalText,
});
const interfaceSchema = z.object({
  id: z.number(),
  device: relationId,
  name: z.string(),
  type: z.object({ value: z.string() }),
  primary_mac_address: z.object({ mac_address: z.string() }).nullable().catch(null),
  mac_addresses: z.array(z.object({ id: z.number(), mac_address: z.string() })).catch([]),
});
const interfaceStateSchema = z.object({
  id: z.number(),
  interface: relationId,
  nic_speed_gbps: optionalNumber,
  nic_duplex: optionalText,
  nic_link: z.boolean().nullable().catch(null),
});
const credentialSchema = z.object({
  node_id: z.number(),
  username: z.string().min(1),
  port: z.number().int().min(1).max(65_535),
  known_host_fingerprint: z.string().min(1),
  sudo_required: z.boolean().catch(true),
  password: optionalText,
  private_key: optionalText,
});

export type NodeCredential = z.infer<typeof credentialSchema>;

/** The NetBox objects of a node whose hardware can be discovered. */
export interface NodeRecord {
  readonly id: number;
  readonly name: string;
  /** The device's primary address, else the node's address in the cluster. */
  readonly host: string | null;
  readonly device: z.infer<typeof deviceSchema>;
  readonly state: z.infer<typeof deviceStateSchema> | null;
  /** Physical interfaces only. */
  readonly interfaces: readonly (z.infer<typeof interfaceSchema> & {
    readonly state: z.infer<typeof interfaceStateSchema> | null;
  })[];
}

/** Reads the nodes of a Proxmox endpoint that have a device and an SSH credential, and lists the skipped ones. */
export async function readNodeRecords(
  client: NetBoxClient,
  endpointId: number,
): Promise<{ readonly nodes: readonly NodeRecord[]; readonly skipped: readonly string[] }> {
  const [allNodes, credentials] = await Promise.all([
    listRows(client, '/plugins/proxbox/proxmox-nodes/', nodeSchema),
    listRows(client, credentialsPath, z.object({ node: relationId })),
  ]);
  const matching = allNodes.filter(({ endpoint }) => endpoint === endpointId);
  const nodesWithCredentials = matching.filter(({ id }) => credentials.some(({ node }) => node === id));
  const ids = nodesWithCredentials.flatMap(({ netbox_device: id }) => id ?? []);
  const [devices, states, allInterfaces] = await Promise.all([
    listRowsByIds(client, hardwarePaths.device, deviceSchema, 'id', ids),
    listRowsByIds(client, hardwarePaths.deviceState, deviceStateSchema, 'device_id', ids),
    listRowsByIds(client, hardwarePaths.interface, interfaceSchema, 'device_id', ids),
  ]);
  const interfaces = allInterfaces.filter(({ type }) => !['bridge', 'lag', 'virtual'].includes(type.value));
  const interfaceIds = interfaces.map(({ id }) => id);
  const interfaceStates = await nullIfUnavailable(
    listRowsByIds(client, hardwarePaths.interfaceState, interfaceStateSchema, 'interface_id', interfaceIds),
  );
  const nodes = nodesWithCredentials.flatMap(
    ({ id, name, netbox_device: deviceId, ip_address: ip }): NodeRecord[] => {
      const device = devices.find((candidate) => candidate.id === deviceId);
      if (device === undefined) return [];
      const host =
        (device.primary_ip4?.address ?? device.primary_ip6?.address ?? ip)?.split('/', 1)[0] ?? null;
      const nics = interfaces
        .filter((nic) => nic.device === deviceId)
        .map((nic) => ({
          ...nic,
          state: interfaceStates?.find((state) => state.interface === nic.id) ?? null,
        }));
      return [
        {
          id,
          name,
          host,
          device,
          state: states.find((state) => state.device === deviceId) ?? null,
          interfaces: nics,
        },
      ];
    },
  );
  return {
    nodes,
    skipped: matching.filter(({ id }) => !nodes.some((node) => node.id === id)).map(({ name }) => name),
  };
}

/**
 * Fetches a node's SSH credential. The plugin accepts the ID of the node or of its device, and returns 404 if an ID
 * could be either. Both IDs are tried, and the response must refer to this node.
 */
export async function readCredential(client: NetBoxClient, node: NodeRecord): Promise<NodeCredential | null> {
  for (const id of new Set([node.id, node.device.id])) {
    const reply = await client.get(`${credentialsPath}by-node/${id}/credentials/`).catch((error: unknown) => {
      if (httpStatusOf(error) === 404) return null;
      throw error;
    });
    const credential = credentialSchema.safeParse(reply).data;
    if (credential?.node_id === node.id) return credential;
  }
  return null;
}
