import type { PveInterface } from './nodeDetail.ts';

/** Derives what a bridge or an SDN VNet supports from a node's network configuration. */

/** Linux's default MTU. */
const defaultMtu = 1500;

/** Recursion limit. The deepest real setup is a bridge on a VLAN on a bond. */
const maxDepth = 5;

/**
 * Returns the MTU of a bridge: its configured value, or else the smallest MTU of its ports. Returns `null` when the
 * node's interface list does not determine it.
 */
export function bridgeMtu(bridge: string, rows: readonly PveInterface[]): number | null {
  return mtuOf(bridge, new Map(rows.map((iface) => [iface.iface, iface])), 0);
}

function mtuOf(name: string, interfaces: ReadonlyMap<string, PveInterface>, depth: number): number | null {
  const iface = interfaces.get(name);
  if (iface === undefined || depth > maxDepth) return null;
  if (iface.mtu !== null) return iface.mtu;
  const portMtus = [iface.bridge_ports, iface.slaves, iface['vlan-raw-device']]
    .flatMap((ports) => (ports ?? '').split(/\s+/))
    .filter((port) => port !== '' && port !== 'none')
    .map((port) => mtuOf(port, interfaces, depth + 1));
  return portMtus.reduce<number | null>(
    (min, mtu) => (min === null || mtu === null ? null : Math.min(min, mtu)),
    portMtus.length === 0 ? defaultMtu : Infinity,
  );
}

/** Returns whether a guest's device may have a VLAN tag or trunks. Only a VNet must be VLAN-aware for that. */
export function acceptsVlans({
  type,
  vlanaware,
}: {
  readonly type: string | null;
  readonly vlanaware: boolean | null;
}): boolean {
  return type !== 'vnet' || vlanaware === true;
}

/** Sorts a node's bridges and SDN vnets by whether they are active. */
export function splitBridges(rows: readonly { readonly iface: string; readonly active: boolean | null }[]): {
  readonly bridges: string[];
  readonly inactiveBridges: string[];
} {
  // Proxmox omits the flag for an inactive interface.
  const hasFlags = rows.some(({ active }) => active !== null);
  const names = (isActive: boolean): string[] =>
    rows.flatMap(({ iface, active }) => ((active ?? !hasFlags) === isActive ? [iface] : [])).sort();
  return { bridges: names(true), inactiveBridges: names(false) };
}
