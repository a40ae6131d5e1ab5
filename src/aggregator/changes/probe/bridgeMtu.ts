import * as z from 'zod';
import { parsePveRows, pveNumber, pveText } from '../../../pve/values.ts';

const cardRow = z.object({
  iface: z.string().min(1),
  mtu: pveNumber,
  bridge_ports: pveText,
  slaves: pveText,
  'vlan-raw-device': pveText,
});
type Card = z.infer<typeof cardRow>;

/** What Linux gives a card for which nothing else is written down. */
const usualMtu = 1500;

/** A bridge on a VLAN of a bond of cards is as deep as it gets. */
const deepest = 5;

/**
 * Largest packet that a bridge takes, from the list of its node's network cards: what is written down for it, else what the
 * smallest of its ports takes. `null` when the list does not report.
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
