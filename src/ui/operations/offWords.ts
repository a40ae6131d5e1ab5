import { guestVerbNames } from '../../contract/operate/guest/guestVerbs.ts';
import { haResourceVerbNames } from '../../contract/operate/haVerbNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { verbWords } from '../../domain/text/verbWords.ts';
import { availabilityMessages } from './availabilityMessages.ts';
import type { OperateRefusal } from './operateGate.ts';
import { gateOf, type Order } from './whyOff.ts';

/** Lists the operations that are temporarily disabled for a record, as menu tags and as explanations. */

/** The commands for each kind of record, in the groups that menus can disable as a whole. */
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

/**
 * Returns the commands that apply to a record but are disabled, by group. `isAll` is set if the whole group is
 * disabled.
 */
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
 * Returns the context tags that disable a record's menu items: `off_start` for one command, or `off_guests` for a
 * whole group. A tag such as `why_locked` shows the menu item that explains the reason.
 */
export function offTags(model: FleetModel, id: string): string[] {
  const tags = heldOrders(model, id).flatMap(({ group, held, isAll }) => [
    ...(isAll ? [`off_${group}`] : held.map(({ order }) => `off_${order}`)),
    ...held.map(({ refusal }) => `why_${refusal.reason}`),
  ]);
  return [...new Set(tags)];
}

/** Explains which commands are disabled for a record and why, with one entry per reason. Empty if none are disabled. */
export function offSentences(model: FleetModel, id: string): string[] {
  const all = heldOrders(model, id);
  const sentences = new Map<string, string[]>();
  for (const { order, refusal } of all.flatMap(({ held }) => held))
    sentences.set(refusal.sentence, [...(sentences.get(refusal.sentence) ?? []), orderTitle(order)]);
  const isWhole = sentences.size === 1 && all.every(({ isAll }) => isAll);
  return [...sentences].map(([sentence, titles]) =>
    isWhole
      ? availabilityMessages.noneAvailable({ reason: sentence })
      : availabilityMessages.someUnavailable({ commands: titles.join(', '), reason: sentence }),
  );
}

function orderTitle(order: Order): string {
  if (order === 'drain') return availabilityMessages.drainNode();
  return order === 'recover' ? availabilityMessages.recover() : verbWords[order].title;
}
