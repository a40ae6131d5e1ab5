import { plainText } from '../../base/text.ts';
import type { Block, Line } from '../../contract/pages/page.ts';
import { formatGuestTitle } from '../changes/planText.ts';
import { hardwareMessages } from '../hardware/hardwareMessages.ts';
import { text } from '../pages/blocks.ts';
import { planPageMessages } from '../plans/planPageMessages.ts';
import { creationMessages as messages } from './creationMessages.ts';
import { editMessages } from './editMessages.ts';
import { bridgeOf, firstNicOf, type Membership, type PlacedGuest } from './newGuest.ts';
import { formatGib, formatMib } from './settingInputs.ts';
import { sourceOption } from './sourceOptions.ts';

/** Summarizes the plan of a form. */

/** A label with its value, which is left out if it is unknown or does not apply. */
export type SummaryFact = readonly [label: string, value: string | null | undefined | false];

/** Returns the heading of a plan: its subject, the node, and a line below them. */
export function planHeading(subject: string, node: string | null, note?: string): Block {
  const line: Line = [
    { strong: subject },
    ...(node === null ? [] : [` ${planPageMessages.onNode({ node: plainText(node, 60) })}`]),
    ...(note === undefined ? [] : [{ note }]),
  ];
  return text(line);
}

/** Lists the facts that have a value. */
export function summaryFacts(facts: readonly SummaryFact[]): Block {
  return {
    kind: 'facts',
    facts: facts.flatMap(([label, value]) => (value ? { label, line: plainText(value, 600) } : [])),
  };
}

/** Formats a bridge with its VLAN tag. */
export function linkText(bridge: string, tag: number | undefined): string {
  return tag === undefined ? bridge : hardwareMessages.bridgeWithVlan({ bridge, tag });
}

/** Returns the pool, the HA settings and the state of a new guest. */
export function membershipFacts({ pool, ha, shouldStart }: Membership): SummaryFact[] {
  return [
    [messages.pool(), pool],
    [messages.ha(), ha && (ha.group ?? messages.managed())],
    [messages.state(), shouldStart === true ? messages.started() : messages.stopped()],
  ];
}

/** Summarizes a new guest, including what it inherits from its template. */
export function creationSummary(placed: PlacedGuest): Block[] {
  const { guest, vmid, node } = placed;
  const { source, template, address } = guest;
  const origin =
    source.type !== 'template'
      ? messages.installedFrom
      : guest.isLinkedClone
        ? messages.linkedCloneOf
        : messages.fullCloneOf;
  const [onlyDisk] = template?.disks.length === 1 ? template.disks : [];
  const cores = guest.cores ?? template?.cores;
  const memoryMib = guest.memoryMib ?? template?.memory_mib;
  const diskGib = guest.diskGib ?? onlyDisk?.size_gib;
  const storage = node.storage ?? onlyDisk?.storage;
  const hasNic = template === null || firstNicOf(template).size > 0;
  return [
    planHeading(
      formatGuestTitle({ ...guest, vmid }),
      node.value,
      origin({ source: sourceOption(source).label }),
    ),
    summaryFacts([
      [messages.cpu(), cores != null && messages.cores({ count: cores * (template?.sockets ?? 1) })],
      [editMessages.memory(), memoryMib !== undefined && formatMib(memoryMib)],
      [
        messages.disk(),
        diskGib !== undefined &&
          storage !== undefined &&
          hardwareMessages.sizeOnStorage({ size: formatGib(diskGib), storage }),
      ],
      [messages.network(), hasNic && linkText(bridgeOf(placed), guest.vlan)],
      [
        messages.address(),
        address?.gw === undefined
          ? address?.ip
          : messages.addressWithGateway({ address: address.ip, gateway: address.gw }),
      ],
      ...membershipFacts(guest),
    ]),
  ];
}
