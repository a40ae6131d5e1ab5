import * as z from 'zod';
import { parsePveRows, pveNumber, pveText } from '../../../pve/values.ts';

/** Derives the effective MTU of a bridge from a node's network configuration. */

const cardRow = z.object({
  iface: z.string().min(1),
  mtu: pveNumber,
  bridge_ports: pveText,
  slaves: pveText,
  'vlan-raw-device': pveText,
});
type Card = z.infer<typeof cardRow>;

/** Linux's default MTU. */
const usualMtu = 1500;

/** Recursion limit. The deepest real setup is a bridge on a VLAN on a bond. */
const deepest = 5;

/**
 * Returns the MTU of a bridge: its configured value, or else the smallest MTU of its ports. Returns `null` when the
 * node's interface list does not determine it.
 */
export function bridgeMtu(bridge: string, network: unknown): number | null {
  const { rows } = parsePveRows(cardRow, Array.isArray(network) ? network : []);
  return mtuOf(bridge, new Map(rows.map((card) => [card.iface, card])), 0);
}

function mtuOf(name: string, cards: ReadonlyMap<string, Card>, depth: number): number | null {
  const card = cards.get(name);
  if (card === undefined || depth > deepest) return null;
  if (card.mtu !== null) return card.mtu;
  const below = [card.bridge_ports, card.slaves, card['vlan-raw-device']]
    .flatMap((ports) => (ports ?? '').split(/\s+/))
    .filter((port) => port !== '' && port !== 'none')
    .map((port) => mtuOf(port, cards, depth + 1));
  return below.reduce<number | null>(
    (least, mtu) => (least === null || mtu === null ? null : Math.min(least, mtu)),
    below.length === 0 ? usualMtu : Infinity,
  );
}
