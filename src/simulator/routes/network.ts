import { parseOptions } from '../world/propertyString.ts';
import { get, nodeFromPath, type Route, type RouteContext, reply } from './route.ts';

type Row = Record<string, unknown>;

/** `/nodes/{node}/network`: the NICs, the bridges that the cluster's guests use, and the node's own VLANs. */
export const networkRoutes: readonly Route[] = [
  get('/nodes/{node}/network', null, (context) => {
    const requested = context.query.get('type');
    if (requested === null) return reply([...nicsOf(context), ...bridgesOf(context), ...vlansOf(context)]);
    if (requested === 'vlan') return reply(vlansOf(context));
    if (requested === 'eth') return reply(nicsOf(context));
    if (requested === 'bridge') return reply(bridgesOf(context));
    const isAnyBridge =
      requested === 'any_bridge' || requested === 'any_local_bridge' || requested === 'include_sdn';
    // Only bridges that the caller may use or audit.
    const usable = bridgesOf(context).filter(({ iface }) =>
      ['SDN.Audit', 'SDN.Use'].some((privilege) =>
        context.hasPrivilege(`/sdn/zones/localnetwork/${String(iface)}`, privilege),
      ),
    );
    const vnets = requested === 'any_local_bridge' ? [] : vnetsOf(context);
    return reply(isAnyBridge ? [...usable, ...vnets] : []);
  }),
];

const nic: Row = {
  iface: 'eno1',
  type: 'eth',
  active: 1,
  exists: 1,
  method: 'manual',
  method6: 'manual',
  families: ['inet'],
  priority: 3,
};

function nicsOf(context: RouteContext): Row[] {
  const address = nodeFromPath(context).secondAddress;
  if (address === undefined) return [nic];
  return [nic, { ...nic, iface: 'eno2', method: 'static', address, netmask: '24', cidr: `${address}/24` }];
}

function bridgesOf(context: RouteContext): Row[] {
  const node = nodeFromPath(context);
  const names = new Set(['vmbr0']);
  for (const guest of context.view.cluster.guests.values())
    for (const [key, value] of guest.config)
      if (/^net\d+$/.test(key)) names.add(parseOptions(value, 'model').get('bridge') ?? 'vmbr0');
  for (const [bridge, nodes] of context.view.cluster.bridgeNodes) {
    if (nodes.includes(node.name)) names.add(bridge);
    else names.delete(bridge);
  }
  for (const vnet of context.view.cluster.vnets.keys()) names.delete(vnet);
  return [...names].sort().map((iface, index) => ({
    iface,
    type: 'bridge',
    active: 1,
    autostart: 1,
    bridge_ports: index === 0 ? 'eno1' : '',
    bridge_stp: 'off',
    bridge_fd: '0',
    families: ['inet'],
    method6: 'manual',
    priority: 4 + index,
    ...(iface === 'vmbr0'
      ? {
          method: 'static',
          address: node.ip,
          netmask: '24',
          cidr: `${node.ip}/24`,
          gateway: node.ip.replace(/\d+$/, '1'),
        }
      : { method: 'manual' }),
  }));
}

function vlansOf({ view }: RouteContext): Row[] {
  return view.cluster.nodeVlans.map((vlan, index) => ({
    iface: `vmbr0.${vlan}`,
    type: 'vlan',
    active: 1,
    autostart: 1,
    families: ['inet'],
    method: 'manual',
    method6: 'manual',
    priority: 20 + index,
    'vlan-id': String(vlan),
    'vlan-raw-device': 'vmbr0',
  }));
}

function vnetsOf(context: RouteContext): Row[] {
  if (!['SDN.Audit', 'SDN.Use'].some((privilege) => context.hasPrivilege('/sdn/zones', privilege))) return [];
  return [...context.view.cluster.vnets].map(([iface, { isVlanAware }]) => ({
    iface,
    type: 'vnet',
    active: '1',
    ipam: 0,
    vlanaware: Number(isVlanAware),
  }));
}
