import { guestVerbNames } from '../../contract/operate/guest/guestVerbs.ts';
import { haResourceVerbNames } from '../../contract/operate/haVerbNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { verbWords } from '../../domain/text/verbWords.ts';
import type { OperateRefusal } from './operateGate.ts';
import { gateOf, type Order } from './whyOff.ts';

/** What can be done to records, in the groups by which menus tell that all of it is off. */
const ordersFor: Readonly<Record<string, Readonly<Record<string, readonly Order[]>>>> = {
  guest: { guests: guestVerbNames, ha: [...haResourceVerbNames, 'recover'] },
  ha: { guests: guestVerbNames, ha: [...haResourceVerbNames, 'recover'] },
  node: { nodes: ['reboot_node', 'shut_down_node', 'wake_node'], guests: ['drain'] },
  cluster: { ha: ['arm_ha'] },
  rule: { ha: ['change_ha_rule'] },
  group: { ha: ['change_ha_group'] },
};

interface HeldOrder {
  readonly order: Order;
  readonly refusal: OperateRefusal;
}

/** What makes sense for a record and cannot be done now, by group, with whether that is all of the group. */
function heldOrders(
  model: FleetModel,
  id: string,
): { readonly group: string; readonly held: readonly HeldOrder[]; readonly isAll: boolean }[] {
  const gate = gateOf(model, id);
  return Object.entries(ordersFor[id.slice(0, id.indexOf(':'))] ?? {}).map(([group, orders]) => {
    const fit = orders
      .map((order) => ({ order, refusal: gate(order) }))
      .filter(({ refusal }) => refusal?.reason !== 'unfit');
    const held = fit.flatMap(({ order, refusal }) => (refusal === null ? [] : [{ order, refusal }]));
    return { group, held, isAll: held.length > 0 && held.length === fit.length };
  });
}

/**
 * What the menu of a record shows and nobody can press, as words: "off_start", or "off_guests" for all that is done to guests.
 * "why_locked" shows the entry that says why.
 */
export function offTags(model: FleetModel, id: string): string[] {
  const tags = heldOrders(model, id).flatMap(({ group, held, isAll }) => [
    ...(isAll ? [`off_${group}`] : held.map(({ order }) => `off_${order}`)),
    ...held.map(({ refusal }) => `why_${refusal.reason}`),
  ]);
  return [...new Set(tags)];
}

/** The same in sentences: "Cannot be operated: Writes to lab are off." Empty when nothing is off. */
export function offSentences(model: FleetModel, id: string): string[] {
  const all = heldOrders(model, id);
  const sentences = new Map<string, string[]>();
  for (const { order, refusal } of all.flatMap(({ held }) => held))
    sentences.set(refusal.sentence, [...(sentences.get(refusal.sentence) ?? []), orderTitle(order)]);
  const isWhole = sentences.size === 1 && all.every(({ isAll }) => isAll);
  return [...sentences].map(([sentence, titles]) =>
    isWhole ? `Cannot be operated: ${sentence}` : `${titles.join(', ')}: ${sentence}`,
  );
}

function orderTitle(order: Order): string {
  if (order === 'drain') return 'Drain Node';
  return order === 'recover' ? 'Recover' : verbWords[order].title;
}
